package io.millrace.simulation.model;

import static io.millrace.simulation.program.Step.MS;

import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Topology;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// The operator's commands, and the link states that the clusters reported. A refused command is
/// removed, so it excuses nothing.
public final class OperatorHistory {
  private final Topology topology;
  private final LongSupplier nanos;
  private final List<Attempt> attempts = new ArrayList<>();
  private final Set<String> primaries = new TreeSet<>(Set.of(Topology.ORIGIN));

  /// By cluster and link.
  private final Map<List<String>, Long> safeBeforeNanos = new LinkedHashMap<>();

  OperatorHistory(Topology topology, LongSupplier nanos) {
    this.topology = topology;
    this.nanos = nanos;
  }

  public Attempt sent(Step step, @Nullable LinkPlan plan) {
    long safe =
        plan == null
            ? 0
            : safeBeforeNanos.getOrDefault(List.of(step.cluster(), plan.link().name()), 0L);
    attempts.add(new Attempt(step, nanos.getAsLong(), isPrimary(step.cluster()), plan, safe));
    return attempts.getLast();
  }

  /// A restore or replacement of a whole cluster counts as a command with an unknown result.
  public void onFault(Step step) {
    FaultKind kind = step.toFault(0).kind();
    if (kind.destroysCluster()
        || kind == FaultKind.LOST_QUORUM
        || kind == FaultKind.EMPTY_CLUSTER
        || kind == FaultKind.EMPTY_VOTERS) {
      sent(step, null);
    }
  }

  public void accepted(Attempt attempt, ApiMessage response) {
    attempt.acceptedNanos = nanos.getAsLong();
    attempt.response = response;
  }

  public void refused(Attempt attempt) {
    attempts.remove(attempt);
  }

  void onStatus(String cluster, long askedNanos, List<LinkStatus> links) {
    if (links.stream().anyMatch(link -> !link.state().acceptsWrites())) {
      primaries.remove(cluster);
    } else if (!links.isEmpty() && links.stream().allMatch(LinkStatus::writable)) {
      primaries.add(cluster);
    }
    for (LinkStatus link : links) {
      safeBeforeNanos.put(List.of(cluster, link.link().name()), safeBefore(askedNanos, link));
      for (Attempt attempt : attempts) {
        if (attempt.plan != null
            && !attempt.isAt(cluster)
            && link.state() == LinkState.MIRRORING
            && link.epoch() > attempt.plan.epoch()) {
          attempt.healedNanos = Math.min(attempt.healedNanos, nanos.getAsLong());
        }
      }
    }
  }

  /// Allows for clocks that drift by a tenth, and for rounding.
  static long safeBefore(long askedNanos, LinkStatus link) {
    return (link.state().fetches() || link.state() == LinkState.PAUSED)
            && link.rpoMs() instanceof Long rpoMs
        ? Math.max(0, askedNanos - (rpoMs + rpoMs / 8 + 10) * MS)
        : 0;
  }

  /// Whether the cluster last reported that it accepts writes.
  public boolean isPrimary(String cluster) {
    return primaries.contains(cluster);
  }

  Stream<Attempt> all(String... actions) {
    return attempts.stream().filter(attempt -> attempt.is(actions));
  }

  boolean any(Predicate<Attempt> condition) {
    return attempts.stream().anyMatch(condition);
  }

  List<Attempt> switches() {
    return attempts.stream().filter(Attempt::isSwitch).toList();
  }

  public List<String> acceptedActions() {
    return attempts.stream()
        .filter(it -> it.isAccepted() && (it.plan == null || it.plan.from() != it.plan.to()))
        .map(it -> it.step.action())
        .toList();
  }

  /// Whether the links were used as the runbooks say: only one link switched, each time at a mirror
  /// whose previous switch had ended, and no link or lease was removed. Otherwise two primaries or
  /// a stopped link can be the documented result.
  public boolean followedRunbook() {
    Attempt previous = null;
    boolean confirmed = false;
    for (Attempt next : switches()) {
      boolean repeated = previous != null && previous.isAt(next.step.cluster());
      boolean atMirror =
          next.plan != null
              && (next.plan.from() == LinkState.MIRRORING || next.plan.from() == LinkState.PAUSED)
              && (previous == null || next.safeBeforeNanos > 0);
      // A link with a prefix cannot stop the writes at its source.
      if (topology == Topology.PREFIXED
          // The mirror may not have seen a repeated failover, so its own can conflict with that.
          || (confirmed && !repeated && next.isFailover())
          || !next.isAccepted()
          || !(repeated || atMirror)
          || !next.has("link", topology.links().getFirst().name())) {
        return false;
      }
      confirmed = repeated && (confirmed || next.isFailover());
      previous = next;
    }
    return !any(attempt ->
        attempt.step.isFault()
            || attempt.is("links/delete", "links/drop-lease")
            || (attempt.is("links/create") && attempt.plan != null && attempt.plan.from() == null));
  }

  /// The failovers that may have moved this write to a side topic.
  List<Attempt> failoversAffecting(Write write) {
    boolean exact = followedRunbook();
    // A transaction is acknowledged before its markers are written, so the RPO does not cover it
    // yet.
    long committedNanos =
        write.producer.kind().isTransactional() ? Write.NEVER : write.acknowledgedNanos;
    return attempts.stream()
        .filter(it ->
            it.isFailover()
                && (!exact
                    || (!it.isAt(write.cluster)
                        && (committedNanos >= it.safeBeforeNanos || it.warnedOfRecopy())
                        && write.beganNanos < it.healedNanos)))
        .toList();
  }

  /// The values that commands may have given to a setting of a topic.
  Stream<String> values(String topic, String setting) {
    return all("incremental-alter-configs", "alter-configs", "change")
        .filter(it -> it.has("topic", topic))
        .map(it -> it.step.options().text("set").split("=", 2))
        .filter(set -> set[0].equals(setting))
        .map(set -> set[1]);
  }

  /// Whether a command may have replaced the topic's log, so that its offsets were used twice.
  boolean replaced(String topic) {
    return any(Attempt::isRestore)
        || any(it ->
            it.has("topic", topic)
                && (it.is("delete-topics", "create-topics") || it.has("type", "unclean")));
  }

  /// Whether no command has given the topic a reason to refuse writes or to stop mirroring.
  public boolean leftUsable(String topic) {
    return !replaced(topic)
        && all("create-topics")
            .noneMatch(it -> it.has("topic", topic + LinkReport.SIDE_TOPIC_SUFFIX))
        && values(topic, "max.message.bytes").findAny().isEmpty();
  }

  /// Whether the failover follows all others of the only link that switched, and no ledger was
  /// lost.
  boolean isLastDecision(Attempt failover) {
    String link = failover.step.options().text("link");
    return !any(it ->
        it.step.isFault()
            || it.is("links/delete")
            || (it.isSwitch()
                && !it.equals(failover)
                && (!it.has("link", link) || it.acceptedNanos > failover.sentNanos)));
  }
}
