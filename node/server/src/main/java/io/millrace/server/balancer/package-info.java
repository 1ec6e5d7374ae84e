/// The active controller's balancer: it replaces lost replicas, and evens out the cluster.
///
/// The planners `RepairPlan`, `BalancePlan` and `LeaderPlanner` are pure functions of the metadata
/// and the brokers' disk usage. [io.millrace.server.balancer.BalancerExecutor] collects their
/// inputs, and submits their results as ordinary reassignments and elections.
///
/// Brokers run [io.millrace.server.balancer.InternalTopicReplicas], which adds the replicas that
/// internal topics lack.
@NullMarked
package io.millrace.server.balancer;

import org.jspecify.annotations.NullMarked;
