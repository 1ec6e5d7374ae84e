/// Values that need a schema: Avro, Protobuf, and what a schema registry knows of them.
///
/// The registry speaks Confluent's REST API. Records name their schema by a number behind a zero
/// byte. Schemas are read with the libraries of Avro and Protobuf, which are loaded with the first
/// such record.
@NullMarked
package io.millrace.console.records.schema;

import org.jspecify.annotations.NullMarked;
