"""Writes orders with Confluent's serializers, which register their schemas. Arguments: registry, broker, seconds since 1970."""
import datetime, decimal, json, struct, sys, urllib.request

from confluent_kafka import Producer
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, record_subject_name_strategy, topic_subject_name_strategy
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.confluent.types import decimal_pb2
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, text_format, timestamp_pb2

url, broker, seconds = sys.argv[1], sys.argv[2], int(sys.argv[3])
placed = datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc)
registry, producer = SchemaRegistryClient({"url": url}), Producer({"bootstrap.servers": broker})
TOPIC = "checkout.orders"


def make_avro(conf):
    item = {"type": "record", "name": "shop.Item", "fields": [{"name": "code", "type": "string"}, {"name": "count", "type": "int"},
            {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 10, "scale": 2}}]}
    order = {"type": "record", "name": "AvroOrder", "namespace": "shop", "fields": [{"name": "number", "type": "string"},
             {"name": "placed_at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
             {"name": "via", "type": {"type": "enum", "name": "Via", "symbols": ["WEB", "TILL"]}},
             {"name": "currency", "type": ["null", "string"]}, {"name": "items", "type": {"type": "array", "items": "shop.Item"}}]}
    # A second subject for one text makes Apicurio's two kinds of ids differ from here on.
    for subject in "shop.Item", "shop.Copy":
        registry.register_schema(subject, Schema(json.dumps(item), "AVRO"))
    serialize = AvroSerializer(registry, Schema(json.dumps(order), "AVRO", [SchemaReference("shop.Item", "shop.Item", 1)]), conf=conf)
    return lambda number, ctx: serialize({"number": number, "placed_at": placed, "via": "WEB", "currency": "CHF",
                                          "items": [{"code": "cap", "count": 2, "price": decimal.Decimal("19.99")}]}, ctx)


def add_proto_file(text):
    """Like the code that protoc generates, it loads a descriptor without json_name."""
    return descriptor_pool.Default().AddSerializedFile(text_format.Parse(text, descriptor_pb2.FileDescriptorProto()).SerializeToString())


add_proto_file("""name: "item.proto" package: "shop" syntax: "proto3" dependency: "%s"
    message_type { name: "Item" field: [{name: "code" number: 1 type: TYPE_STRING}, {name: "count" number: 2 type: TYPE_SINT32},
        {name: "price" number: 3 type: TYPE_MESSAGE type_name: ".confluent.type.Decimal"}] }""" % decimal_pb2.DESCRIPTOR.name)
ProtoOrder = message_factory.GetMessageClass(add_proto_file("""name: "order.proto" package: "shop" syntax: "proto3" dependency: ["item.proto", "%s"]
    enum_type { name: "Via" value: [{name: "WEB" number: 0}, {name: "TILL" number: 1}] }
    message_type { name: "Other" }
    message_type { name: "ProtoOrder" field: [{name: "number" number: 1 type: TYPE_STRING},
        {name: "placed_at" number: 2 type: TYPE_MESSAGE type_name: ".google.protobuf.Timestamp"},
        {name: "via" number: 3 type: TYPE_ENUM type_name: ".shop.Via"}, {name: "currency" number: 4 type: TYPE_STRING},
        {name: "items" number: 5 type: TYPE_MESSAGE type_name: ".shop.Item" label: LABEL_REPEATED}] }""" % timestamp_pb2.DESCRIPTOR.name
).message_types_by_name["ProtoOrder"])


def make_protobuf(conf):
    serialize = ProtobufSerializer(ProtoOrder, registry, conf)
    return lambda number, ctx: serialize(ProtoOrder(number=number, placed_at={"seconds": seconds}, via="WEB", currency="CHF",
                                                    items=[{"code": "cap", "count": 2, "price": {"value": b"\x07\xcf", "scale": 2}}]), ctx)


def make_json(conf):
    price = {"type": "string", "title": "org.apache.kafka.connect.data.Decimal", "connect.type": "bytes", "connect.parameters": {"scale": "2"}}
    order = {"$schema": "http://json-schema.org/draft-07/schema#", "title": "shop.JsonOrder", "type": "object",
             "properties": {"items": {"type": "array", "items": {"type": "object", "properties": {"price": price}}}}}
    serialize = JSONSerializer(json.dumps(order), registry, conf=conf)
    return lambda number, ctx: serialize({"number": number, "placed_at": placed.isoformat(), "via": "WEB", "currency": "CHF",
                                          "items": [{"code": "cap", "count": 2, "price": "B88="}]}, ctx)


def move_id_to_header(kind, subject):
    """Confluent's serializers then write what Apicurio's own do."""
    def write(payload, ctx, _):
        with urllib.request.urlopen(url.replace("ccompat/v6", "registry/v2") + f"/groups/default/artifacts/{subject}/meta") as answer:
            ctx.headers.append(("apicurio.value." + kind, struct.pack(">q", json.load(answer)[kind])))
        ctx.headers.append(("apicurio.protobuf.type", b"ProtoOrder"))
        return payload
    return write


def check_delivery(error, _):
    if error:
        sys.exit(f"produce: {error}")


def send(serialize, number):
    ctx = SerializationContext(TOPIC, MessageField.VALUE, [])
    value = serialize(number, ctx)
    producer.produce(TOPIC, value, partition=0, headers=ctx.headers, on_delivery=check_delivery)


# One subject has one format here, so only the first is named after the topic.
for make, name, strategy, subject in [(make_avro, "avro", topic_subject_name_strategy, TOPIC + "-value"),
                                      (make_protobuf, "protobuf", record_subject_name_strategy, "shop.ProtoOrder"),
                                      (make_json, "json", record_subject_name_strategy, "shop.JsonOrder")]:
    send(make({"subject.name.strategy": strategy}), name + "-prefix")
    for kind in "globalId", "contentId":
        send(make({"subject.name.strategy": strategy, "schema.id.serializer": move_id_to_header(kind, subject)}), f"{name}-{kind}")
sys.exit(producer.flush(60))
