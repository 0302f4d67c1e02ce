package acceptance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/debezium"
)

const (
	avroItem = `{"type": "record", "name": "shop.Item", "fields": [{"name": "code", "type": "string"}, {"name": "count", "type": "int"},
		{"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 10, "scale": 2}}]}`
	avroOrder = `{"type": "record", "name": "shop.Order", "fields": [{"name": "number", "type": "long"},
		{"name": "placed_at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
		{"name": "via", "type": {"type": "enum", "name": "Via", "symbols": ["WEB", "TILL"]}},
		{"name": "items", "type": {"type": "array", "items": "shop.Item"}}]}`

	protoItem = `syntax = "proto3"; import "confluent/type/decimal.proto";
		message Item { string code = 1; sint32 count = 2; confluent.type.Decimal price = 3; }`
	protoOrder = `syntax = "proto3"; import "item.proto"; import "google/protobuf/timestamp.proto";
		enum Via { WEB = 0; TILL = 1; }
		message Other {}
		message Order { uint64 number = 1; google.protobuf.Timestamp placed_at = 2; Via via = 3; repeated Item items = 4; }`
	// protoDescriptors says the same to Google's library, which has no compiler.
	protoDescriptors = `file { name: "order.proto" syntax: "proto3" dependency: "google/protobuf/timestamp.proto"
		enum_type { name: "Via" value: [{name: "WEB" number: 0}, {name: "TILL" number: 1}] }
		message_type { name: "Decimal" field: [{name: "value" number: 1 type: TYPE_BYTES}, {name: "scale" number: 3 type: TYPE_INT32}] }
		message_type { name: "Item" field: [{name: "code" number: 1 type: TYPE_STRING}, {name: "count" number: 2 type: TYPE_SINT32},
			{name: "price" number: 3 type_name: "Decimal"}] }
		message_type { name: "Order" field: [{name: "number" number: 1 type: TYPE_UINT64}, {name: "placed_at" number: 2 type_name: "google.protobuf.Timestamp"},
			{name: "via" number: 3 type_name: "Via"}, {name: "items" number: 4 type_name: "Item" label: LABEL_REPEATED}] } }`
)

// schemaServer is the part of a schema registry that consumers use.
type schemaServer struct {
	schemas sync.Map // by path
	isAway  atomic.Bool
}

func (s *schemaServer) addSchema(path, format, text string, references ...string) {
	var list []any
	for _, name := range references {
		list = append(list, map[string]any{"name": name, "subject": name, "version": 1})
	}
	s.schemas.Store(path, map[string]any{"schemaType": format, "schema": text, "references": list})
}

func (s *schemaServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if s.isAway.Load() {
		panic(http.ErrAbortHandler)
	}
	if schema, ok := s.schemas.Load(r.URL.Path); !ok {
		http.Error(w, `{"error_code": 40403, "message": "Schema not found"}`, http.StatusNotFound)
	} else if err := json.NewEncoder(w).Encode(schema); err != nil {
		panic(err) // the server logs it
	}
}

func checkSchemaRegistry(t *testing.T, java *debezium.Java) {
	newerOrder := strings.Replace(avroOrder, `[`, `[{"name": "currency", "type": ["null", "string"], "default": null}, `, 1)
	registry := new(schemaServer)
	registry.addSchema("/subjects/shop.Item/versions/1", "AVRO", avroItem)
	registry.addSchema("/subjects/item.proto/versions/1", "PROTOBUF", protoItem)
	registry.addSchema("/schemas/ids/1", "AVRO", avroOrder, "shop.Item")
	registry.addSchema("/schemas/ids/2", "PROTOBUF", protoOrder, "item.proto")
	registry.addSchema("/schemas/ids/3", "AVRO", newerOrder, "shop.Item")
	server := httptest.NewServer(registry)
	t.Cleanup(server.Close)
	n := startMappedNode(t, "schema-registry.md", "--schema-registry", server.URL)

	sendCount := func(quantity int) {
		n.sendRecord(connectors.OutRecord{Topic: "retail.stock", Value: fmt.Appendf(nil, `{"id": "%d", "source": "wms", "type": "stock.counted",
			"time": %q, "sku": "cap", "location": "riverside", "quantity": %[1]d}`, quantity, time.Now().Format(time.RFC3339Nano))})
		n.awaitAnswer("/v1/stock/cap", fmt.Sprintf(`"on_hand":%d,`, quantity))
	}
	sendOrder := func(id byte, body []byte) {
		n.sendRecord(connectors.OutRecord{Topic: "checkout.orders", Value: append([]byte{0, 0, 0, 0, id}, body...)})
	}
	placed := time.Now().UTC().Add(-time.Minute).Truncate(time.Second)
	encodeAvro := func(schema, fields string) []byte {
		return java.EncodeAvro(t, fmt.Sprintf(`{%s, "placed_at": %d, "via": "WEB", "items": [{"code": "cap", "count": 2, "price": "\u0007\u00cf"}]}`,
			fields, placed.UnixMilli()), avroItem, schema)
	}
	awaitOrder := func(number, currency string) {
		n.awaitAnswer("/v1/orders/"+number, `"location":"riverside"`, `"unit_price":"19.99"`, "own_online", currency, placed.Format(time.RFC3339))
	}

	sendCount(50)
	sendOrder(1, encodeAvro(avroOrder, `"number": 9007199254740993`))
	secondMessage := []byte{2, 2}
	sendOrder(2, append(secondMessage, java.EncodeProtobuf(t, protoDescriptors, "Order", fmt.Sprintf(
		`number: 18446744073709551615 placed_at {seconds: %d} via: WEB items {code: "cap" count: 2 price {value: "\x07\xcf" scale: 2}}`, placed.Unix()))...))
	awaitOrder("9007199254740993", "EUR")
	awaitOrder("18446744073709551615", "EUR")

	// Without the registry, order 3 has a cached schema, 4 waits for its own, and 5 waits behind it. Stock goes on.
	registry.isAway.Store(true)
	sendOrder(1, encodeAvro(avroOrder, `"number": 3`))
	sendOrder(3, encodeAvro(newerOrder, `"currency": {"string": "CHF"}, "number": 4`))
	sendOrder(1, encodeAvro(avroOrder, `"number": 5`))
	n.awaitAnswer("/v1/cluster", "fetch schema 3")
	sendCount(60)
	n.awaitAnswer("/v1/stock/cap", `"reserved":6,`)
	registry.isAway.Store(false)
	awaitOrder("4", "CHF")
	awaitOrder("5", "EUR")
	n.checkDeadLetters(0)

	// An unknown id stops nothing, and its record can be redriven once the registry has the schema.
	sendOrder(4, fmt.Appendf(nil, `{"number": 6, "placed_at": %q, "via": "WEB", "items": [{"code": "cap", "count": 2, "price": 19.99}]}`, placed.Format(time.RFC3339)))
	sendOrder(1, encodeAvro(avroOrder, `"number": 7`))
	awaitOrder("7", "EUR")
	n.checkDeadLetters(1)
	id := regexp.MustCompile(`dl-[\w-]+`).FindString(n.awaitAnswer("/v1/dead-letters", "schema_unknown"))
	registry.addSchema("/schemas/ids/4", "JSON", `{"type": "object"}`)
	if code, out := n.RunCommand("dead-letters", "redrive", id); code != 0 {
		t.Fatalf("redrive = %d: %s", code, out)
	}
	awaitOrder("6", "EUR")
	n.awaitAnswer("/v1/stock/cap", `"reserved":14,`)
}
