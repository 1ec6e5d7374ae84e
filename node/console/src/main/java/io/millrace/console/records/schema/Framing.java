package io.millrace.console.records.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.value.Decoder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Splits a key or value into schema id and body. Headers take precedence over a prefix.
///
/// | serializer | location | layout |
/// |---|---|---|
/// | Confluent | prefix, or `__value_schema_id` | 0 and a 4-byte id, or 1 and a 16-byte GUID |
/// | Apicurio | `apicurio.value.contentId`, `.globalId` | an 8-byte id |
/// | Apicurio 2 | prefix | 0 and an 8-byte global id |
/// | Avro | prefix | C3 01 and an 8-byte little-endian fingerprint |
///
/// Protobuf's message indexes follow Confluent's id, in the header too. The body starts with them.
public final class Framing {

  private static final int ID_BYTES = 5;
  private static final int GLOBAL_ID_BYTES = 9;
  private static final int FINGERPRINT_BYTES = 10;
  private static final int GUID_BYTES = 17;

  /// @param from the position of the body in `bytes`
  /// @param indexed whether a Protobuf body would start with message indexes
  @SuppressWarnings("ArrayRecordComponent")
  record Frame(SchemaId id, byte[] bytes, int from, boolean indexed) {}

  private Framing() {}

  /// Whether a header affects the decoding of `part`, which is `key` or `value`.
  public static boolean isSchemaHeader(String part, String name) {
    return name.equals(confluentHeader(part)) || name.startsWith(apicurioPrefix(part));
  }

  private static String confluentHeader(String part) {
    return "__" + part + "_schema_id";
  }

  private static String apicurioPrefix(String part) {
    return "apicurio." + part + ".";
  }

  /// @return null if the record identifies no schema
  static @Nullable Frame of(Decoder.Source source, byte[] bytes) {
    Frame frame = source.headers().isEmpty() ? null : fromHeaders(source, bytes);
    if (frame != null) {
      return frame;
    }
    ByteBuffer prefix = ByteBuffer.wrap(bytes);
    if (bytes.length >= FINGERPRINT_BYTES && bytes[0] == (byte) 0xc3 && bytes[1] == 1) {
      var id = new SchemaId.Fingerprint(source.subject(), Long.reverseBytes(prefix.getLong(2)));
      return new Frame(id, bytes, FINGERPRINT_BYTES, false);
    }
    // Registries count from 1, so four zeros are the upper half of a longer id.
    if (bytes.length >= GLOBAL_ID_BYTES && bytes[0] == 0 && prefix.getInt(1) == 0) {
      return new Frame(new SchemaId.Global(prefix.getLong(1)), bytes, GLOBAL_ID_BYTES, false);
    }
    return confluent(bytes);
  }

  private static @Nullable Frame fromHeaders(Decoder.Source source, byte[] bytes) {
    byte[] header = lastHeader(source, confluentHeader(source.part()));
    if (confluent(header) != null) {
      return confluent(
          ByteBuffer.allocate(header.length + bytes.length).put(header).put(bytes).array());
    }
    String apicurio = apicurioPrefix(source.part());
    if (Arrays.equals(lastHeader(source, apicurio + "encoding"), "JSON".getBytes(UTF_8))) {
      return null;
    }
    header = lastHeader(source, apicurio + "contentId");
    if (header.length == Long.BYTES) {
      return new Frame(new SchemaId.Numeric(ByteBuffer.wrap(header).getLong()), bytes, 0, false);
    }
    header = lastHeader(source, apicurio + "globalId");
    return header.length == Long.BYTES
        ? new Frame(new SchemaId.Global(ByteBuffer.wrap(header).getLong()), bytes, 0, false)
        : null;
  }

  private static @Nullable Frame confluent(byte[] bytes) {
    ByteBuffer prefix = ByteBuffer.wrap(bytes);
    if (bytes.length >= ID_BYTES && bytes[0] == 0) {
      return new Frame(new SchemaId.Numeric(prefix.getInt(1)), bytes, ID_BYTES, true);
    }
    if (bytes.length >= GUID_BYTES && bytes[0] == 1) {
      var guid = new UUID(prefix.getLong(1), prefix.getLong(1 + Long.BYTES));
      return new Frame(new SchemaId.Guid(guid), bytes, GUID_BYTES, true);
    }
    return null;
  }

  private static byte[] lastHeader(Decoder.Source source, String name) {
    for (StoredRecord.Header header : source.headers().reversed()) {
      byte[] value = header.value().bytes();
      if (value != null && header.name().equals(name)) {
        return value;
      }
    }
    return new byte[0];
  }
}
