/// The floor of the replicated rows: nodes that serve the same Java clients as the brokers do, and
/// move the same bytes.
///
/// A leader writes each batch to its partition's file and forwards the request unchanged. Each
/// other node writes the batches too, and acknowledges with one byte. The leader then responds to
/// the producer and to waiting consumers. There are no checksums, sequence checks, elections or
/// consumer groups. Every node has every partition, and all its state belongs to one thread.
@NullMarked
package io.millrace.benchmark.floor.cluster;

import org.jspecify.annotations.NullMarked;
