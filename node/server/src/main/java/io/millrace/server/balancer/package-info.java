/// The active controller's balancer: it replaces lost replicas, and evens out the cluster.
///
/// The planners `RepairPlan`, `BalancePlan` and `LeaderPlanner` are pure functions of the metadata
/// and the brokers' disk usage. [io.millrace.server.balancer.BalancerExecutor] collects their
/// inputs, and submits their results as ordinary reassignments and elections.
///
/// Brokers run [io.millrace.server.balancer.InternalTopicReplicas], which adds the replicas that
/// internal topics lack.
///
/// ## Inputs
///
/// Metadata has replica and leader counts, but no sizes or traffic. Balancing by count alone can
/// fill or overload a broker.
///
/// **Disk usage** has the format of DescribeLogDirs (KIP-827), and is at most ten seconds old at
/// each step. The controller asks for it in heartbeat responses, and brokers send it in their next
/// heartbeats. That channel works in every cluster, whereas a dedicated controller may have no
/// credentials for the brokers' listeners. Brokers that lack the function are asked with
/// DescribeLogDirs by those that have it. A broker that does not report receives nothing, since a
/// plan that treats an unknown disk as empty would fill it. Rejected: periodic reports, which are
/// wasted while nothing moves; `/metrics`, which is off by default.
///
/// **The target broker chooses the disk,** after asking the leader for the size. That also covers
/// reassignments that no balancer has planned. The balancer only predicts the choice.
///
/// **Traffic** is a moving average of partition growth. No Kafka API has byte counters, and offsets
/// count records. Samples in which a partition shrank are ignored. A new controller needs two
/// samples before it moves a leader for traffic.
///
/// **Full disks have priority.** They are drained to five points below
/// `balancer.disk.full.percent`; this hysteresis prevents moves back.
///
/// **Moved replicas count as freed immediately,** although their files remain for
/// `log.segment.delete.delay.ms`. Otherwise the next step would move more. A controller that takes
/// over in that minute may make one extra step.
///
/// **Replicas count at the size of their partition's largest one,** so that running copies and
/// tiered tails cannot fill a disk later.
///
/// **The balancer recognizes its own moves by their throttle entries,** which have no rate. A new
/// controller therefore needs no further state. The controller applies a change only if the
/// partition epoch is still the planned one, so an operator's concurrent reassignment wins.
///
/// **The repair status is a row of the metadata,** valid in the quorum epoch that wrote it. Every
/// node can then report it without a request to the controller. The row also has the countdowns,
/// for the next controller.
@NullMarked
package io.millrace.server.balancer;

import org.jspecify.annotations.NullMarked;
