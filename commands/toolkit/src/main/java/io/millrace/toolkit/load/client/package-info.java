/// Thousands of idempotent producers and consumers on a few threads. Speaks the data-plane dialect:
/// each client belongs to one `LoadLoop`, and nothing is allocated per record, except by TLS.
///
/// The load is an open loop. Records are due at fixed intervals whatever the cluster does, and
/// latency runs from a record's due time to its arrival at a consumer.
///
/// A producer has a connection to each leader, with up to five requests in flight, but only one for
/// each partition. So a retry needs no reordering, and a correct broker never rejects a sequence
/// number. Consumers use fetch sessions, and join no group.
@NullMarked
package io.millrace.toolkit.load.client;

import org.jspecify.annotations.NullMarked;
