/// Tells other systems how a node is: its log lines and metrics go to Elasticsearch, OpenSearch and
/// OpenTelemetry, and clients' own metrics come in.
///
/// Nothing here is on the way of a request. What a store cannot take in time is dropped and
/// counted.
@NullMarked
package io.millrace.export;

import org.jspecify.annotations.NullMarked;
