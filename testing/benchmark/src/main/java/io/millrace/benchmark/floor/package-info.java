/// The floor: one or more nodes that serve the same clients as the brokers do, and make only the
/// system calls that this takes.
///
/// A leader writes each batch to its partition's file with one `pwrite`, and forwards the request
/// unchanged. Each other node writes the batches too, and acknowledges with one byte. The leader
/// then responds to the producer, and from memory to the partition's waiting consumers. In a turn
/// of the event loop, a socket gets at most one read, unless that fills the buffer, and one write.
///
/// With `acks=all`, each node syncs the batches first, as Millrace does: see `Journal`.
///
/// There are no checksums, sequence checks, indexes, elections, rebalances or aborts. Every node
/// has every partition, and all its state belongs to one thread, apart from the `Flusher` and the
/// `Journal`. Produce 13 and Fetch 18 are decoded in place. `Transactions` lists the writes of a
/// transaction.
@NullMarked
package io.millrace.benchmark.floor;

import org.jspecify.annotations.NullMarked;
