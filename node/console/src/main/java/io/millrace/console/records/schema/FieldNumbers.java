package io.millrace.console.records.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.millrace.admin.records.value.Text;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;

/// Protobuf without a schema: fields by their numbers. What has a length may be text, a message or
/// bytes, and is taken for the first of these that it can be.
final class FieldNumbers {

  private static final int MOST_DEPTH = 20;

  private FieldNumbers() {}

  /// @throws IOException where the bytes are no message
  static byte[] toJson(byte[] bytes, int from) throws IOException {
    UnknownFieldSet fields =
        UnknownFieldSet.parseFrom(ByteString.copyFrom(bytes, from, bytes.length - from));
    return BoundedJson.write(
        bytes.length,
        out -> {
          out.writeStartObject();
          write(fields, out, 0);
          out.writeEndObject();
        });
  }

  /// Writes fields into an open object.
  static void write(UnknownFieldSet fields, JsonGenerator out, int depth) throws IOException {
    for (Map.Entry<Integer, UnknownFieldSet.Field> entry : fields.asMap().entrySet()) {
      UnknownFieldSet.Field field = entry.getValue();
      int count =
          field.getVarintList().size()
              + field.getFixed32List().size()
              + field.getFixed64List().size()
              + field.getLengthDelimitedList().size()
              + field.getGroupList().size();
      out.writeFieldName(entry.getKey().toString());
      if (count > 1) {
        out.writeStartArray();
      }
      for (long number : field.getVarintList()) {
        out.writeNumber(number);
      }
      for (int number : field.getFixed32List()) {
        out.writeNumber(number);
      }
      for (long number : field.getFixed64List()) {
        out.writeNumber(number);
      }
      for (ByteString bytes : field.getLengthDelimitedList()) {
        bytes(bytes, out, depth + 1);
      }
      for (UnknownFieldSet group : field.getGroupList()) {
        object(group, out, depth + 1);
      }
      if (count > 1) {
        out.writeEndArray();
      }
    }
  }

  private static void object(UnknownFieldSet fields, JsonGenerator out, int depth)
      throws IOException {
    out.writeStartObject();
    write(fields, out, depth);
    out.writeEndObject();
  }

  private static void bytes(ByteString bytes, JsonGenerator out, int depth) throws IOException {
    if (Text.isText(bytes.toByteArray())) {
      out.writeString(bytes.toStringUtf8());
      return;
    }
    if (depth < MOST_DEPTH) {
      try {
        object(UnknownFieldSet.parseFrom(bytes), out, depth);
        return;
      } catch (InvalidProtocolBufferException _) {
        // Just bytes, then.
      }
    }
    out.writeString(Base64.getEncoder().encodeToString(bytes.toByteArray()));
  }
}
