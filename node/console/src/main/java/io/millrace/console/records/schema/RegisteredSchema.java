package io.millrace.console.records.schema;

import java.util.List;

/// A schema as the registry gives it.
///
/// @param type `AVRO`, `PROTOBUF` or `JSON`
/// @param text of a Protobuf schema: its descriptor in Base64
/// @param references to schemas that it builds on
record RegisteredSchema(String type, String text, List<Reference> references) {

  /// @param name by which the schema refers to it
  record Reference(String name, String subject, int version) {}
}
