/// Thousands of idempotent producers and consumers on a few threads. Speaks the data-plane dialect:
/// each client belongs to one `LoadLoop`, and nothing is allocated per record, except by TLS and
/// compression.
///
/// A `Fleet` is an open loop. Records are due at fixed intervals whatever the cluster does, and
/// latency runs from a record's due time to its arrival at a consumer.
///
/// A producer has a connection to each leader, with up to five requests in flight, but only one for
/// each partition. So a retry needs no reordering, and a correct broker never rejects a sequence
/// number. Consumers use fetch sessions.
///
/// Clients follow leader hints, and back off, as Kafka's Java clients do. Those of one loop share
/// their `Leaders`.
///
/// A `PrebuiltLoad` runs the same clients without idempotence, in an open or a closed loop.
@NullMarked
package io.millrace.toolkit.load.client;

import org.jspecify.annotations.NullMarked;
