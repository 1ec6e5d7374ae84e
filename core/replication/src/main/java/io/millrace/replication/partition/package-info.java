/// One partition's replica on this broker: appends, reads, acknowledgements, the in-sync replicas
/// (ISR) and the high watermark.
///
/// A [io.millrace.replication.partition.Partition] is a monitor around a log and a role. Each
/// access takes the guard for a short step, and notifications follow after the step. A leader
/// tracks its followers' offsets and proposes ISR changes. A follower appends what its leader
/// sends, and truncates its log where the leader's log differs.
///
/// No class here depends on a feature: features supply a
/// [io.millrace.replication.policy.PartitionPolicy].
///
/// The package does no network requests: [io.millrace.replication.fetcher] fetches,
/// [io.millrace.replication.report] talks to the controller.
@NullMarked
package io.millrace.replication.partition;

import org.jspecify.annotations.NullMarked;
