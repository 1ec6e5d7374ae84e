package io.millrace.console.records.schema;

import java.util.UUID;

/// How a record identifies its schema.
sealed interface SchemaId {

  /// Confluent's schema id, or Apicurio's content id.
  record Numeric(long id) implements SchemaId {}

  record Guid(UUID guid) implements SchemaId {}

  /// Apicurio's id of an artifact version.
  record Global(long id) implements SchemaId {}

  /// The fingerprint of Avro's single-object encoding, searched among the versions of a subject.
  record Fingerprint(String subject, long fingerprint) implements SchemaId {}

  /// The latest version of a subject, for a record without an id.
  record Latest(String subject) implements SchemaId {}
}
