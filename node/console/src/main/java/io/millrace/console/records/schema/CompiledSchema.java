package io.millrace.console.records.schema;

import io.millrace.admin.records.value.Decoder;
import io.millrace.admin.records.value.Form;
import java.io.IOException;
import java.util.Arrays;

/// A schema that is ready to read values.
interface CompiledSchema {

  /// Of a registry's JSON schema: its values are JSON as they are.
  CompiledSchema JSON =
      frame ->
          new Decoder.Decoded(
              Form.JSON,
              Arrays.copyOfRange(frame.bytes(), frame.from(), frame.bytes().length),
              true);

  /// @throws IOException where the bytes are not what the schema says
  Decoder.Decoded decode(Framing.Frame frame) throws IOException;
}
