/// Checks that a node's directories belong to this cluster, are current, and are used by one
/// process only. Raft assumes all three; restores, new disks and copies break them (decision 37).
///
/// An active controller that finds no incarnation id writes one (`ClusterIncarnation`). A client
/// gets it by sending tagged field 10003 with DescribeCluster.
///
/// ## Shortcuts and their checks
///
/// | difference | assumption | check |
/// |---|---|---|
/// | a restarted broker registers at once | the former process has ended | same boot, path and listeners, or silence (`RunningProcesses`); no process is evicted twice (`BrokerRestarts`) |
/// | a broker with a stale epoch registers again | same cluster, and no other process has the id | `PeerVerifier`, `BrokerRestarts`; the registration counts as unclean |
/// | a refused connection fences a broker; session timers continue | a wrong fencing loses nothing | leader and broker epochs; `BrokerEvidence` exempts a broker that proves to be alive |
/// | a refused connection starts an election; pre-votes are granted at once | the binding vote is still checked | Kafka's client and `ElectionGuard`; `Succession` compares the logs |
/// | shutdown without a controller | it is no worse than a crash | serving ends, and the logs are synced before they are marked clean |
/// | adaptive timeouts; pauses do not count | timeouts affect only availability | commits need a majority or the ISR; sessions grow to 9 s at most |
/// | the leader responds during a sync | the response commits nothing | `LeaderPulse` sends no records and no high watermark |
/// | another controller listener | it reaches the same quorum | cluster id and incarnation in every request |
/// | overlapping heartbeats | their responses change no state | `BrokerLifecycle` ignores the additional ones |
/// | plausible Raft requests are trusted | the sender is a member | `PeerClaims`, `PeerVerifier`; against forgery only authentication and ACLs |
/// | a changed reassignment; a replica added again | an empty replica is not eligible | `EligibleLeaders` |
/// | an empty standalone node formats itself | no cluster exists | all directories are empty, no peer is configured, and `KnownData` finds no sign of data elsewhere; disks and brokers of an earlier incarnation are refused |
/// | internal topics with fewer than three replicas | the cluster is that small | fenced brokers count too, and `default.replication.factor` is the minimum; `InternalTopicReplicas` adds replicas once the cluster is larger |
/// | unsupported settings only warn | they affect no guarantee | `KeyPolicy` stops the start for the others |
///
/// The other differences in administration and configuration are stricter than Kafka, or do not
/// affect stored data.
@NullMarked
package io.millrace.metadata.identity;

import org.jspecify.annotations.NullMarked;
