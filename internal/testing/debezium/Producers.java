import com.fasterxml.jackson.databind.*;
import com.google.protobuf.*;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.*;
import java.util.*;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.avro.Schema;
import org.apache.avro.generic.*;
import org.apache.avro.io.*;

/** Reads one request from each line of standard input, and prints each record as a line. Both are JSON. */
public class Producers {
    static final ObjectMapper JSON = new ObjectMapper();
    /** How many records with haltText may still be printed. */
    static final AtomicInteger untilHalt = new AtomicInteger(Integer.MAX_VALUE);
    static volatile String haltText = "";

    public static void main(String[] args) {
        try (var in = new BufferedReader(new InputStreamReader(System.in))) {
            for (String line; (line = in.readLine()) != null; ) {
                JsonNode request = JSON.readTree(line);
                if (request.has("connector")) {
                    startConnector(JSON.convertValue(request.get("connector"), Properties.class));
                } else if (request.has("halt_after")) {
                    haltText = request.get("text").asText();
                    untilHalt.set(request.get("halt_after").asInt());
                } else {
                    byte[] encoded = request.has("avro") ? encodeAvro(request) : encodeProtobuf(request);
                    System.out.println(JSON.createObjectNode().put("encoded", encoded));
                }
            }
        } catch (Exception e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(1);
    }

    static void startConnector(Properties properties) {
        new Thread(DebeziumEngine.create(Json.class, Json.class, Json.class).using(properties).notifying(change -> {
            var record = JSON.createObjectNode().put("topic", change.destination());
            var headers = record.put("key", change.key()).put("value", change.value()).putObject("headers");
            change.<String>headers().forEach(h -> headers.put(h.getKey(), h.getValue()));
            System.out.println(record);
            if (String.valueOf(change.value()).contains(haltText) && untilHalt.decrementAndGet() == 0) {
                Runtime.getRuntime().halt(1);
            }
        }).using((success, message, error) -> {
            new Exception(message, error).printStackTrace();
            Runtime.getRuntime().halt(1);
        }).build()).start();
    }

    static byte[] encodeAvro(JsonNode request) throws Exception {
        var parser = new Schema.Parser();
        Schema schema = null;
        for (JsonNode text : request.get("avro")) {
            schema = parser.parse(text.asText());
        }
        var value = new GenericDatumReader<>(schema).read(null, DecoderFactory.get().jsonDecoder(schema, request.get("value").asText()));
        var out = new ByteArrayOutputStream();
        new GenericDatumWriter<>(schema).write(value, EncoderFactory.get().directBinaryEncoder(out, null));
        return out.toByteArray();
    }

    static byte[] encodeProtobuf(JsonNode request) throws Exception {
        var files = new LinkedList<>(List.of(TimestampProto.getDescriptor()));
        for (var file : TextFormat.parse(request.get("files").asText(), DescriptorProtos.FileDescriptorSet.class).getFileList()) {
            files.add(Descriptors.FileDescriptor.buildFrom(file, files.toArray(Descriptors.FileDescriptor[]::new)));
        }
        var message = DynamicMessage.newBuilder(files.getLast().findMessageTypeByName(request.get("message").asText()));
        TextFormat.merge(request.get("value").asText(), message);
        return message.build().toByteArray();
    }
}
