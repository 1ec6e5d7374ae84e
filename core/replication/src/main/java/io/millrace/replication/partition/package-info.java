/// One partition's replica on this broker: appends, reads, acknowledgements, the in-sync replicas
/// (ISR) and the high watermark.
///
/// A [io.millrace.replication.partition.Partition] is a monitor around a log and a role. Each
/// access takes the guard for a short step; whoever must be told of it gets a message afterwards. A
/// leader counts how far its followers are and proposes who is in sync. A follower takes over what
/// its leader sends, and truncates its log where the leader's log differs.
///
/// The package does no network requests: [io.millrace.replication.fetcher] fetches,
/// [io.millrace.replication.report] talks to the controller.
@NullMarked
package io.millrace.replication.partition;

import org.jspecify.annotations.NullMarked;
