package io.millrace.cli.records.text;

import static io.millrace.metadata.json.JsonStreams.FACTORY;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.toolkit.input.DoubtfulInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Each JSON value is a record's value, as it is written. The key may be one of its fields.
public final class JsonRecords implements RecordReader {

  private final JsonValues values;
  private final @Nullable String keyField;
  private final boolean keyOptional;
  private final List<String> names = new ArrayList<>();
  private boolean found;

  /// @param keyField the field whose text is the key; null for records without keys
  /// @param keyOptional whether no object needs to have that field
  public JsonRecords(InputStream in, @Nullable String keyField, boolean keyOptional)
      throws IOException {
    this.values = new JsonValues(in);
    this.keyField = keyField;
    this.keyOptional = keyOptional;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    byte[] value = values.next();
    if (value == null) {
      return null;
    }
    TextRules.requireUtf8(values.line(), value);
    try (JsonParser parser = FACTORY.createParser(value)) {
      byte[] key = key(parser, value);
      if (parser.nextToken() != null) {
        throw values.damaged(value, ": more than one value");
      }
      return InputRecord.of(values.line(), value.length, key, value);
    } catch (JsonProcessingException e) {
      throw values.damaged(value, ": " + e.getOriginalMessage());
    }
  }

  /// Reads the whole value.
  private byte @Nullable [] key(JsonParser parser, byte[] value) throws IOException {
    JsonToken first = parser.nextToken();
    if (first == null) {
      throw values.damaged(value, ": an element of the array is missing");
    }
    if (keyField == null || first != JsonToken.START_OBJECT) {
      if (keyField != null) {
        throw values.damaged(value, ": --key-field " + keyField + " needs objects");
      }
      parser.skipChildren();
      return null;
    }
    boolean isFirst = names.isEmpty();
    byte[] key = null;
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      JsonToken token = parser.nextToken();
      if (isFirst) {
        names.add(name);
      }
      if (name.equals(keyField)) {
        found = true;
        key =
            token.isScalarValue() && token != JsonToken.VALUE_NULL
                ? parser.getText().getBytes(StandardCharsets.UTF_8)
                : null;
      }
      parser.skipChildren();
    }
    return key;
  }

  @Override
  public @Nullable DoubtfulInput unmet() {
    if (keyField == null || found || keyOptional || names.isEmpty()) {
      return null;
    }
    return DoubtfulInput.at(
        1,
        "no record has the field \"" + keyField + "\"; the first has " + String.join(", ", names),
        "check --key-field; --key-optional writes them without a key");
  }
}
