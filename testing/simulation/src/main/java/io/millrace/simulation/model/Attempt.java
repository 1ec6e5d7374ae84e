package io.millrace.simulation.model;

import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Risk;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Topology;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// A command that the operator sent, with the statements that the cluster had made before.
public final class Attempt {
  final Step step;
  final long sentNanos;
  final boolean atPrimary;
  final @Nullable LinkPlan plan;

  /// By the last `rpo_ms`, a failover keeps the records acknowledged before this time. 0 if
  /// unknown.
  final long safeBeforeNanos;

  /// Without a definite response, the command may take effect at any time.
  long acceptedNanos = Write.NEVER;

  /// When the former primary first reported that it mirrors again.
  long healedNanos = Write.NEVER;

  /// When it first reported that its logs match those of the new primary.
  long verifiedNanos = Write.NEVER;

  /// When any response arrived.
  long respondedNanos = Write.NEVER;

  /// When the operator stopped waiting, with or without a response.
  long endedNanos = Write.NEVER;

  @Nullable ApiMessage response;

  /// The clusters that have followed this switch, and whether they have verified their logs.
  private final Map<String, Boolean> followers = new TreeMap<>();

  Attempt(
      Step step, long sentNanos, boolean atPrimary, @Nullable LinkPlan plan, long safeBeforeNanos) {
    this.step = step;
    this.sentNanos = sentNanos;
    this.atPrimary = atPrimary;
    this.plan = plan;
    this.safeBeforeNanos = safeBeforeNanos;
  }

  /// Whether a mirror in this epoch has followed the command. A switch that is repeated at the
  /// primary starts no epoch.
  boolean isFollowedIn(int epoch) {
    return plan != null
        && (isSwitch() && plan.from() instanceof LinkState from && from.claimsPrimary()
            ? epoch >= plan.epoch()
            : epoch > plan.epoch());
  }

  /// @param expected the number of clusters that must follow the switch
  void onMirroring(String cluster, long safeNanos, long nowNanos, int expected) {
    followers.merge(cluster, safeNanos > sentNanos, Boolean::logicalOr);
    if (followers.size() >= expected) {
      healedNanos = Math.min(healedNanos, nowNanos);
    }
    if (Collections.frequency(followers.values(), true) >= expected) {
      verifiedNanos = Math.min(verifiedNanos, nowNanos);
    }
  }

  boolean is(String... actions) {
    return List.of(actions).contains(step.action());
  }

  boolean has(String key, String value) {
    return step.options().is(key, value);
  }

  boolean isAt(String cluster) {
    return step.cluster().equals(cluster);
  }

  boolean isAccepted() {
    return acceptedNanos != Write.NEVER;
  }

  boolean isFailover() {
    return is("links/failover");
  }

  /// Whether it applies to the partition, which may have the name that a mirror gives it.
  boolean names(TopicPartition partition) {
    return has("topic", Topology.sharedName(partition.topic()))
        && (!step.options().has("partition")
            || step.options().integer("partition") == partition.partition());
  }

  /// Whether the offsets of a log may be used again after it.
  boolean replacesLog() {
    return is("delete-topics", "create-topics") || has("type", "unclean");
  }

  boolean configures(String topic) {
    return has("topic", topic) && step.options().has("set");
  }

  String settingKey() {
    return step.options().text("set").split("=", 2)[0];
  }

  String settingValue() {
    return step.options().text("set").split("=", 2)[1];
  }

  boolean isSwitch() {
    return isFailover() || is("links/reverse", "links/promote");
  }

  private Optional<LinkPlan.Assessment> assessment() {
    return Optional.ofNullable(plan).map(LinkPlan::assessment);
  }

  boolean promisedWholeTransactions(Program.Client producer) {
    return assessment()
        .map(LinkPlan.Assessment::splitTransactionalIds)
        .filter(ids -> !ids.contains(producer.name()))
        .isPresent();
  }

  boolean promisedOneWriter() {
    return !isFailover() || assessment().map(LinkPlan.Assessment::leaseMs).isPresent();
  }

  boolean warnedOf(Risk.Kind kind) {
    return plan != null && plan.review().risks().stream().anyMatch(it -> it.kind() == kind);
  }

  /// Whether the plan said that the mirror lacks records of this partition from before its RPO.
  boolean warnedOfRecopy(TopicPartition partition) {
    return assessment().stream()
        .flatMap(it -> it.recopying().stream())
        .map(Risk.Range::partition)
        .anyMatch(it ->
            it.partition() == partition.partition()
                && Topology.sharedName(it.topic()).equals(partition.topic()));
  }

  @Override
  public String toString() {
    return step.toString();
  }
}
