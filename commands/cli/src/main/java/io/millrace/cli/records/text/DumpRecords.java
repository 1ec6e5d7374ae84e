package io.millrace.cli.records.text;

import static io.millrace.metadata.json.JsonStreams.FACTORY;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The records that `consume --json` printed, with all that they had: partition, time, key, value,
/// headers, null and binary ones too. The JSON of `kcat -J` and `rpk topic consume` will do.
public final class DumpRecords implements RecordReader {

  private final JsonValues values;

  public DumpRecords(InputStream in) throws IOException {
    this.values = new JsonValues(in);
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    byte[] json = values.next();
    if (json == null) {
      return null;
    }
    TextRules.requireUtf8(values.line(), json);
    try (JsonParser parser = FACTORY.createParser(json)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw values.damaged(json, ": not a record from `consume --json`");
      }
      InputRecord record = record(parser, json);
      if (parser.nextToken() != null) {
        throw values.damaged(json, ": more than one record");
      }
      return record;
    } catch (JsonProcessingException e) {
      throw values.damaged(json, ": " + e.getOriginalMessage());
    }
  }

  private InputRecord record(JsonParser parser, byte[] json) throws IOException {
    String topic = null;
    Integer partition = null;
    Long timestamp = null;
    byte[] key = null;
    byte[] value = null;
    boolean hasValue = false;
    List<InputRecord.Header> headers = List.of();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      parser.nextToken();
      switch (name) {
        case "topic" -> topic = parser.getValueAsString();
        case "partition" -> partition = parser.getIntValue();
        case "timestamp", "ts" -> timestamp = parser.getLongValue();
        case "key", "key_base64" -> key = bytes(parser, name);
        case "value", "payload", "value_base64" -> {
          value = bytes(parser, name);
          hasValue = true;
        }
        case "headers" -> headers = headers(parser, json);
        // Where a record stood before says nothing about where it will stand.
        case "offset", "tstype", "broker", "value_size", "key_size" -> parser.skipChildren();
        default -> throw values.damaged(json, ": a record has no \"" + name + "\"");
      }
    }
    if (!hasValue) {
      throw values.damaged(json, ": it has no \"value\"; null is a tombstone");
    }
    Long known = timestamp == null || timestamp < 0 ? null : timestamp;
    return new InputRecord(
        values.line(), json.length, topic, partition, known, key, value, headers);
  }

  /// Text as UTF-8, Base64 as its bytes, any other JSON as it is written.
  private static byte @Nullable [] bytes(JsonParser parser, String name) throws IOException {
    JsonToken token = parser.currentToken();
    if (token == JsonToken.VALUE_NULL) {
      return null;
    }
    if (name.endsWith("_base64")) {
      return parser.getBinaryValue();
    }
    if (token == JsonToken.VALUE_STRING) {
      return parser.getText().getBytes(StandardCharsets.UTF_8);
    }
    var json = new StringWriter();
    try (JsonGenerator generator = FACTORY.createGenerator(json)) {
      copy(parser, generator);
    }
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  /// Objects with a name and a value, kcat's alternating names and values, or one object.
  private List<InputRecord.Header> headers(JsonParser parser, byte[] json) throws IOException {
    List<InputRecord.Header> headers = new ArrayList<>();
    if (parser.currentToken() == JsonToken.START_ARRAY) {
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        headers.add(header(parser, json));
      }
    } else if (parser.currentToken() == JsonToken.START_OBJECT) {
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        headers.add(header(parser, json));
      }
    } else if (parser.currentToken() != JsonToken.VALUE_NULL) {
      throw values.damaged(json, ": \"headers\" must be an array or an object");
    }
    return headers;
  }

  private InputRecord.Header header(JsonParser parser, byte[] json) throws IOException {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      String name = parser.getText();
      parser.nextToken();
      return new InputRecord.Header(name, bytes(parser, "value"));
    }
    String headerName = null;
    byte[] value = null;
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      parser.nextToken();
      switch (name) {
        case "name", "key" -> headerName = parser.getText();
        case "value", "value_base64" -> value = bytes(parser, name);
        default -> throw values.damaged(json, ": a header has no \"" + name + "\"");
      }
    }
    if (headerName == null) {
      throw values.damaged(json, ": a header without a name");
    }
    return new InputRecord.Header(headerName, value);
  }

  /// Writes the value that `from` is at. Numbers keep their spelling.
  private static void copy(JsonParser from, JsonGenerator to) throws IOException {
    int depth = 0;
    do {
      JsonToken token = from.currentToken();
      if (token.isNumeric()) {
        to.writeNumber(from.getText());
      } else {
        to.copyCurrentEvent(from);
      }
      depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
    } while (depth > 0 && from.nextToken() != null);
  }
}
