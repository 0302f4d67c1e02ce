import java.nio.ByteBuffer;
import java.util.*;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.*;

/** Kafka Streams. Arguments: broker, name of the run, state folder, milliseconds between commits. */
public class Streams {
  static final class Allocate extends ContextualProcessor<String, byte[], String, byte[]> {
    KeyValueStore<String, byte[]> stock;

    public void init(ProcessorContext<String, byte[]> c) { super.init(c); stock = c.getStateStore("stock"); }

    public void process(Record<String, byte[]> r) {
      long[] available = new long[Json.LOCATIONS];
      byte[] stored = stock.get(r.key());
      if (stored != null) ByteBuffer.wrap(stored).asLongBuffer().get(available);
      Json.Line l = Json.parse(r.value()).get(0);
      if (l.location >= 0) available[l.location] = l.quantity;
      else context().forward(new Record<>(l.order, Json.decideLine(l, available), r.timestamp()));
      byte[] next = new byte[8 * Json.LOCATIONS];
      ByteBuffer.wrap(next).asLongBuffer().put(available);
      if (!Arrays.equals(next, stored)) stock.put(r.key(), next);
    }
  }

  public static void main(String[] args) {
    String name = args[1];
    Properties p = new Properties();
    p.putAll(Map.of("bootstrap.servers", args[0], "application.id", name, "state.dir", args[2], "commit.interval.ms", args[3],
        "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.ByteArraySerde.class));
    p.putAll(Map.of("processing.guarantee", "exactly_once_v2", "num.stream.threads", "2", "topology.optimization", "all",
        "statestore.cache.max.bytes", "0", "producer.linger.ms", "0"));
    StreamsBuilder b = new StreamsBuilder();
    b.addStateStore(Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("stock"), Serdes.String(), Serdes.ByteArray()));
    b.<String, byte[]>stream(name + ".sales")
        .flatMapValues(Json::parse)
        .<String, byte[]>map((order, l) -> KeyValue.pair(l.sku, Json.encodeLine(l)))
        .repartition(Repartitioned.numberOfPartitions(4))
        .merge(b.stream(name + ".stock"))
        .process(Allocate::new, "stock")
        .to(name + ".allocations");
    new KafkaStreams(b.build(p), p).start();
  }
}
