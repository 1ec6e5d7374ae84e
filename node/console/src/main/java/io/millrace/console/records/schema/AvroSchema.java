package io.millrace.console.records.schema;

import io.millrace.admin.records.value.Decoder;
import io.millrace.admin.records.value.Form;
import java.io.IOException;
import java.util.List;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaNormalization;

/// A schema of Avro.
record AvroSchema(Schema schema) implements CompiledSchema {

  /// @param texts schemas that refer to those before; the last one is meant
  static AvroSchema of(List<String> texts) throws IOException {
    try {
      // Registries accept names that Avro forbids, such as the namespace `my-db`.
      var parser = new Schema.Parser(NameValidator.NO_VALIDATION);
      parser.setValidateDefaults(false);
      Schema schema = null;
      for (String text : texts) {
        schema = parser.parse(text);
      }
      if (schema == null) {
        throw new IOException("no schema");
      }
      return new AvroSchema(schema);
    } catch (AvroRuntimeException e) {
      throw new IOException("invalid Avro schema: " + e.getMessage(), e);
    }
  }

  /// By which a single object names its schema.
  long fingerprint() {
    return SchemaNormalization.parsingFingerprint64(schema);
  }

  @Override
  public Decoder.Decoded decode(Framing.Frame frame) throws IOException {
    return new Decoder.Decoded(
        Form.AVRO, AvroForm.toJson(schema, frame.bytes(), frame.from()), true);
  }
}
