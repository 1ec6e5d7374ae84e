/// Invariants of replication, checked inside the nodes while they run. Each is a class, with the
/// name that Kafka's replication protocol in TLA+ (`kip_966_properties`) gives it, where it has
/// one.
///
/// Its `NoCommittedRecordLostGlobally` and `ConsistentReadProperty` are judged by what clients saw
/// ([io.millrace.simulation.audit]), and its quorum superset by what follows from it:
/// [LeaderCandidateCompleteness].
@NullMarked
package io.millrace.simulation.replica;

import org.jspecify.annotations.NullMarked;
