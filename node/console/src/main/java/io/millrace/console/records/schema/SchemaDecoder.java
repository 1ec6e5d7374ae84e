package io.millrace.console.records.schema;

import io.millrace.admin.records.value.Decoder;
import io.millrace.admin.records.value.Form;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Decodes Avro, Protobuf and JSON with the schema that the record identifies (see [Framing]).
///
/// Without an id, a value requested as Avro is read with the latest schema of its subject, and one
/// requested as Protobuf by field numbers.
public final class SchemaDecoder implements Decoder {

  private final @Nullable RegistrySettings settings;
  private @Nullable SchemaCache schemas;

  /// @param settings null where there is no registry
  public SchemaDecoder(@Nullable RegistrySettings settings) {
    this.settings = settings;
  }

  @Override
  public @Nullable Decoded decode(Source source, byte[] bytes, @Nullable Form as) {
    Framing.Frame frame = Framing.of(source, bytes);
    Decoded decoded = frame == null ? null : withSchema(source, frame);
    if (decoded == null && as == Form.AVRO) {
      decoded =
          withSchema(
              source, new Framing.Frame(new SchemaId.Latest(source.subject()), bytes, 0, false));
    }
    if (decoded != null && (as == null || as == decoded.form())) {
      return decoded;
    }
    if (as == Form.PROTOBUF) {
      return byNumbers(frame, bytes);
    }
    // JSON needs no schema to be read.
    return frame != null
            && frame.from() < frame.bytes().length
            && frame.bytes()[frame.from()] == '{'
        ? read(CompiledSchema.JSON, frame)
        : null;
  }

  private @Nullable Decoded withSchema(Source source, Framing.Frame frame) {
    SchemaCache cache = cache();
    CompiledSchema schema = cache == null ? null : cache.get(frame.id(), source.subject());
    return schema == null ? null : read(schema, frame);
  }

  private static @Nullable Decoded read(CompiledSchema schema, Framing.Frame frame) {
    try {
      return schema.decode(frame);
    } catch (IOException _) {
      return null;
    }
  }

  private static @Nullable Decoded byNumbers(Framing.@Nullable Frame frame, byte[] bytes) {
    try {
      byte[] json =
          frame == null || !frame.indexed()
              ? FieldNumbers.toJson(bytes, 0)
              : FieldNumbers.toJson(
                  frame.bytes(), ProtobufSchema.bodyOf(frame.bytes(), frame.from()));
      return new Decoded(Form.PROTOBUF, json, false);
    } catch (IOException _) {
      return null;
    }
  }

  private synchronized @Nullable SchemaCache cache() {
    if (schemas == null && settings != null) {
      schemas = new SchemaCache(new SchemaRegistry(settings));
    }
    return schemas;
  }
}
