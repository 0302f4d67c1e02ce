import com.fasterxml.jackson.core.*;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;

/** The work of floor.go, with Jackson's streaming parser. */
public final class Json {
  static final int LOCATIONS = 8;
  static final JsonFactory FACTORY = new JsonFactory();

  /** A line of an order or, with a location, a stock count. */
  public static final class Line {
    public String order, sku, region;
    public int location = -1;
    public long quantity;
  }

  /** Returns the lines of an order, or the one that a record is. */
  static List<Line> parse(byte[] value) {
    try (JsonParser p = FACTORY.createParser(value)) {
      p.nextToken();
      List<Line> lines = new ArrayList<>(1);
      Line head = readObject(p, new Line(), lines);
      for (Line l : lines) { l.order = head.order; l.region = head.region; }
      return lines.isEmpty() ? List.of(head) : lines;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Line readObject(JsonParser p, Line l, List<Line> lines) throws IOException {
    for (String field; (field = p.nextFieldName()) != null; ) {
      p.nextToken();
      switch (field) {
        case "order" -> l.order = p.getText();
        case "sku" -> l.sku = p.getText();
        case "region" -> l.region = p.getText();
        case "location" -> l.location = p.getText().charAt(1) - '0';
        case "quantity" -> l.quantity = p.getLongValue();
        case "destination" -> readObject(p, l, lines);
        case "lines" -> { while (p.nextToken() == JsonToken.START_OBJECT) lines.add(readObject(p, new Line(), lines)); }
        default -> p.skipChildren();
      }
    }
    return l;
  }

  static byte[] encodeLine(Line l) {
    return bytes("{\"order\":\"" + l.order + "\",\"sku\":\"" + l.sku + "\",\"quantity\":" + l.quantity + ",\"region\":\"" + l.region + "\"}");
  }

  /** Reserves at the cheapest location that has enough, and returns the decision. */
  static byte[] decideLine(Line line, long[] available) {
    int r = Integer.parseInt(line.region, 1, 3, 10), best = -1, least = 0;
    for (int l = 0; l < LOCATIONS; l++) {
      int cost = (r * 7919 + l * 104729 + r * l * 31) % 2000;
      if (available[l] >= line.quantity && (best < 0 || cost < least)) { best = l; least = cost; }
    }
    if (best >= 0) available[best] -= line.quantity;
    String part = best < 0 ? "" : "{\"location\":\"L" + best + "\",\"quantity\":" + line.quantity + "}";
    return bytes("{\"order\":\"" + line.order + "\",\"lines\":[{\"sku\":\"" + line.sku + "\",\"parts\":[" + part + "]}]}");
  }

  static byte[] bytes(String s) { return s.getBytes(StandardCharsets.ISO_8859_1); }
}
