package io.millrace.metadata.raft;

import static io.millrace.metadata.json.JsonStreams.FACTORY;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/// Jackson's trees to text and back, for the voter's file that every start reads or writes. Knows
/// what Kafka's generated converters make and take: objects, arrays, whole numbers, null, and
/// strings without escapes.
///
/// Jackson's own ways are too slow before the first election (decision 10). An `ObjectMapper` loads
/// 400 classes. Any parser initializes `BigDecimal`, which takes 30 ms on JDK 25.
final class JsonText {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /// A voter's file has three levels.
  private static final int MOST_LEVELS = 16;

  private final String text;
  private int at;

  private JsonText(String text) {
    this.text = text;
  }

  /// The one object that a text holds.
  ///
  /// @throws IOException if it is not JSON, not an object, or holds anything else
  static ObjectNode read(byte[] text) throws IOException {
    var reader = new JsonText(new String(text, StandardCharsets.UTF_8));
    if (!reader.takes("{")) {
      throw new IOException("it is not a JSON object");
    }
    ObjectNode object = reader.object(1);
    reader.skipBlanks();
    if (reader.at < reader.text.length()) {
      throw new IOException("unexpected text after the JSON object");
    }
    return object;
  }

  private JsonNode value(int level) throws IOException {
    if (level > MOST_LEVELS) {
      throw unexpected();
    } else if (takes("{")) {
      return object(level + 1);
    } else if (takes("[")) {
      return array(level + 1);
    } else if (takes("null")) {
      return NODES.nullNode();
    }
    return text.startsWith("\"", at) ? NODES.textNode(string()) : number();
  }

  private ObjectNode object(int level) throws IOException {
    ObjectNode object = NODES.objectNode();
    while (!takes("}")) {
      expect(object.isEmpty() ? "" : ",");
      String name = string();
      expect(":");
      object.set(name, value(level));
    }
    return object;
  }

  private ArrayNode array(int level) throws IOException {
    ArrayNode array = NODES.arrayNode();
    while (!takes("]")) {
      expect(array.isEmpty() ? "" : ",");
      array.add(value(level));
    }
    return array;
  }

  private String string() throws IOException {
    expect("\"");
    int from = at;
    while (at < text.length() && text.charAt(at) >= ' ' && "\"\\".indexOf(text.charAt(at)) < 0) {
      at++;
    }
    if (!text.startsWith("\"", at)) {
      throw unexpected();
    }
    return text.substring(from, at++);
  }

  private JsonNode number() throws IOException {
    int from = at;
    while (at < text.length() && "-0123456789".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    try {
      long number = Long.parseLong(text, from, at, 10);
      return number == (int) number ? NODES.numberNode((int) number) : NODES.numberNode(number);
    } catch (NumberFormatException _) {
      at = from;
      throw unexpected();
    }
  }

  private boolean takes(String word) {
    skipBlanks();
    boolean there = text.startsWith(word, at);
    at += there ? word.length() : 0;
    return there;
  }

  private void expect(String word) throws IOException {
    if (!takes(word)) {
      throw unexpected();
    }
  }

  private void skipBlanks() {
    // Some editors begin a file with a byte order mark.
    while (at < text.length() && " \t\r\n\uFEFF".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
  }

  private IOException unexpected() {
    return new IOException(
        at < text.length() ? "unexpected JSON at character " + (at + 1) : "the JSON ends early");
  }

  /// A tree as one line.
  static byte[] write(JsonNode tree) throws IOException {
    var text = new ByteArrayOutputStream();
    try (JsonGenerator generator = FACTORY.createGenerator(text)) {
      write(tree, generator);
    }
    return text.toByteArray();
  }

  private static void write(JsonNode node, JsonGenerator generator) throws IOException {
    if (node.isObject()) {
      generator.writeStartObject();
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        generator.writeFieldName(field.getKey());
        write(field.getValue(), generator);
      }
      generator.writeEndObject();
    } else if (node.isArray()) {
      generator.writeStartArray();
      for (JsonNode element : node) {
        write(element, generator);
      }
      generator.writeEndArray();
    } else if (node.isTextual()) {
      generator.writeString(node.textValue());
    } else if (node.isIntegralNumber()) {
      generator.writeNumber(node.longValue());
    } else if (node.isNull()) {
      generator.writeNull();
    } else {
      throw new IOException("unexpected " + node.getNodeType());
    }
  }
}
