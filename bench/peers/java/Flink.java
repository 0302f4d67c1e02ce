import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.serialization.*;
import org.apache.flink.api.common.state.*;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.*;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.util.Collector;

/** Flink in one JVM. Arguments: broker, name of the run, state folder, milliseconds between checkpoints. */
public class Flink {
  public static final class Decision { public byte[] key, value; }
  public static final class Key implements SerializationSchema<Decision> { public byte[] serialize(Decision d) { return d.key; } }
  public static final class Value implements SerializationSchema<Decision> { public byte[] serialize(Decision d) { return d.value; } }

  public static final class Raw extends AbstractDeserializationSchema<byte[]> {
    public byte[] deserialize(byte[] value) { return value; }
  }

  public static final class Allocate extends KeyedProcessFunction<String, Json.Line, Decision> {
    transient ValueState<long[]> stock; // available at each location, then how many were counted
    transient ListState<Json.Line> early; // lines that came before the stock of their SKU

    public void open(OpenContext c) {
      stock = getRuntimeContext().getState(new ValueStateDescriptor<>("stock", long[].class));
      early = getRuntimeContext().getListState(new ListStateDescriptor<>("early", Json.Line.class));
    }

    public void processElement(Json.Line l, Context c, Collector<Decision> out) throws Exception {
      long[] available = stock.value();
      if (available == null) available = new long[Json.LOCATIONS + 1];
      if (l.location >= 0) {
        available[l.location] = l.quantity;
        if (++available[Json.LOCATIONS] == Json.LOCATIONS) {
          for (Json.Line waiting : early.get()) out.collect(decideLine(waiting, available));
          early.clear();
        }
      } else if (available[Json.LOCATIONS] < Json.LOCATIONS) early.add(l);
      else out.collect(decideLine(l, available));
      stock.update(available);
    }
  }

  static Decision decideLine(Json.Line l, long[] available) {
    Decision d = new Decision();
    d.key = Json.bytes(l.order);
    d.value = Json.decideLine(l, available);
    return d;
  }

  static DataStream<Json.Line> readLines(StreamExecutionEnvironment e, String broker, String topic) {
    var source = KafkaSource.<byte[]>builder().setBootstrapServers(broker).setTopics(topic).setGroupId(topic).setValueOnlyDeserializer(new Raw()).build();
    return e.fromSource(source, WatermarkStrategy.noWatermarks(), topic)
        .<Json.Line>flatMap((value, out) -> Json.parse(value).forEach(out::collect)).returns(Json.Line.class);
  }

  public static void main(String[] args) throws Exception {
    String broker = args[0], name = args[1];
    var e = StreamExecutionEnvironment.createLocalEnvironment(2, Configuration.fromMap(Map.of(
        "execution.checkpointing.dir", "file://" + args[2], "state.backend.type", "hashmap", "rest.port", "0",
        "rest.bind-address", "127.0.0.1", "jobmanager.bind-host", "127.0.0.1",
        "pipeline.generic-types", "false", "pipeline.object-reuse", "true")));
    e.setBufferTimeout(1).enableCheckpointing(Long.parseLong(args[3]));
    var sink = KafkaSink.<Decision>builder().setBootstrapServers(broker)
        .setRecordSerializer(KafkaRecordSerializationSchema.<Decision>builder().setTopic(name + ".allocations")
            .setKeySerializationSchema(new Key()).setValueSerializationSchema(new Value()).build())
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE).setTransactionalIdPrefix(name)
        .setTransactionNamingStrategy(TransactionNamingStrategy.POOLING)
        .setProperty("linger.ms", "0").setProperty("transaction.timeout.ms", "120000").build();
    readLines(e, broker, name + ".sales").union(readLines(e, broker, name + ".stock"))
        .keyBy(l -> l.sku).process(new Allocate()).sinkTo(sink);
    e.execute(name);
  }
}
