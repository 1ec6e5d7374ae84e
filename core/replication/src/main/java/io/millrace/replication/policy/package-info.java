/// The rules that features add to a partition: who may append, what may be acknowledged, and what
/// may be read, truncated and cleaned up.
///
/// A [io.millrace.replication.policy.PartitionPolicy] is immutable, and derived from a metadata
/// image by each [io.millrace.replication.policy.PolicySource] in turn. Its rules run under the
/// partition's guard, and see the replica as a [io.millrace.replication.policy.GuardedReplica].
@NullMarked
package io.millrace.replication.policy;

import org.jspecify.annotations.NullMarked;
