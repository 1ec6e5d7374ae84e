/// OpenTelemetry's protocol over HTTP: log lines and metrics as Protobuf messages, by the names of
/// the semantic conventions.
///
/// The message classes are those that kafka-clients brings for its clients' telemetry.
@NullMarked
package io.millrace.export.otlp;

import org.jspecify.annotations.NullMarked;
