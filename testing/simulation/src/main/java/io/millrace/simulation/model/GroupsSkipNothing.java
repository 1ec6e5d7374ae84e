package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Topology;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/// A group gets every record that the primary keeps, unless its offsets were reset there, and no
/// aborted record. A copier processes each exactly once, unless a failover's plan said otherwise.
final class GroupsSkipNothing {
  private final FinalState end;
  private final Program.Client group;
  private final TopicPartition input;

  private GroupsSkipNothing(FinalState end, Program.Client group) {
    this.end = end;
    this.group = group;
    this.input = new TopicPartition(group.topic(), group.kind().input());
  }

  static void check(FinalState end) {
    for (Program.Client client : end.program.clients()) {
      if (client.kind().hasGroup() && end.operator.leftUsable(client.topic())) {
        var rule = new GroupsSkipNothing(end, client);
        rule.checkIsolation();
        if (client.kind() == ClientKind.SHARE_CONSUMER && end.operator.switches().isEmpty()) {
          rule.checkExpiredJobs(end.view(Topology.ORIGIN));
        }
        end.primaries()
            .forEach(
                client.kind() == ClientKind.COPIER ? rule::checkCopies : rule::checkDeliveries);
      }
    }
  }

  private void checkIsolation() {
    for (ClusterView view : end.views()) {
      for (String value : end.clients.deliveredTo(group, view.name())) {
        if (end.clients.item(value).write().aborted) {
          fail("got the aborted " + end.clients.item(value));
        }
      }
    }
  }

  private void checkExpiredJobs(ClusterView view) {
    Set<String> delivered = end.clients.deliveredTo(group, view.name());
    if (!end.mayBeCompacted(group.topic())
        && view.health().problems().stream().noneMatch(it -> it.kind().startsWith("share_"))) {
      end.clients.items.values().stream()
          .filter(item ->
              item.partition().equals(input)
                  && item.write().isAcknowledged()
                  && !delivered.contains(item.value())
                  && !view.keeps(item)
                  && end.isCleanedUp(item, view))
          .findFirst()
          .ifPresent(item -> fail("never got " + item));
    }
  }

  private void checkDeliveries(ClusterView primary) {
    boolean regional = group.kind() == ClientKind.REGIONAL_CONSUMER;
    List<ClusterView> places =
        regional && keepsOwnOffsets(primary) ? List.of(primary) : end.views();
    primary
        .log(input)
        .offsets()
        .forEach((value, offset) -> {
          if (places.stream()
                  .anyMatch(view -> end.clients.deliveredTo(group, view.name()).contains(value))
              || mayHaveBeenCompacted(end.clients.item(value), primary)) {
            return;
          }
          List<Attempt> resets =
              end.operator
                  .all("offset-commit", "alter-share-group-offsets")
                  .filter(it ->
                      it.has("group", group.name()) && it.step.options().number("offset") > offset)
                  .toList();
          String message =
              "skipped "
                  + end.clients.item(value)
                  + " at offset "
                  + offset
                  + " in "
                  + primary.name();
          if (resets.stream().noneMatch(reset -> regional || isDeliberate(reset))) {
            fail(message);
          }
        });
  }

  /// Compaction explains no skip before the key was written again. That time is known only for a
  /// group that reads in order: not with redeliveries, resets or switches.
  private boolean mayHaveBeenCompacted(Write.Item item, ClusterView primary) {
    if (!end.isCompactable(item, primary)) {
      return false;
    }
    if (group.kind() == ClientKind.SHARE_CONSUMER
        || !end.operator.switches().isEmpty()
        || end.operator.any(it -> it.has("group", group.name()))
        || end.isExpiredTombstone(item, primary)) {
      return true;
    }
    long skippedNanos =
        end.clients.deliveryNanos(group, primary.name()).entrySet().stream()
            .filter(it ->
                end.clients.item(it.getKey()).write().beganNanos > item.write().acknowledgedNanos)
            .mapToLong(Map.Entry::getValue)
            .min()
            .orElse(Write.NEVER);
    return end.clients.items.values().stream()
        .anyMatch(other -> other.maySupersede(item) && other.write().beganNanos <= skippedNanos);
  }

  /// At a mirror, a regional group starts from copied offsets. It is independent once it has
  /// committed there, which the plan of the next switch states.
  private boolean keepsOwnOffsets(ClusterView primary) {
    List<Attempt> switches = end.operator.switches();
    return primary.name().equals(Topology.ORIGIN)
        && (switches.isEmpty()
            || (end.operator.followedRunbook()
                && namesGroup(switches.getFirst())
                && !end.operator.any(it -> it.has("group", group.name()))));
  }

  /// Whether a reset was sent to a primary, possibly during its switch, or a plan has named it.
  private boolean isDeliberate(Attempt reset) {
    return reset.atPrimary
        || !end.operator.followedRunbook()
        || end.operator.switches().stream()
            .anyMatch(it ->
                it.isAt(reset.step.cluster())
                    && (namesGroup(it)
                        || (it.sentNanos < reset.acceptedNanos
                            && reset.sentNanos < it.healedNanos)));
  }

  private boolean namesGroup(Attempt change) {
    return change.plan != null
        && change.plan.review().risks().stream()
            .anyMatch(risk -> risk.resource().equals("group " + group.name()));
  }

  private void checkCopies(ClusterView primary) {
    if (!end.operator.followedRunbook()
        || end.operator.any(it ->
            it.has("group", group.name())
                || (it.isFailover() && !it.promisedWholeTransactions(group)))) {
      return;
    }
    Set<String> kept = new HashSet<>();
    Set<String> copied = new HashSet<>();
    for (Write.Item copy : end.clients.items.values()) {
      if (copy.write().producer.equals(group)
          && copy.input() instanceof String value
          && !end.isMissing(copy, primary)) {
        copied.add(value);
        Write.Item original = end.clients.item(value);
        if (primary.keeps(copy)
            && !kept.add(value)
            && original.write().producer.kind() != ClientKind.PLAIN) {
          fail("copied twice: " + original + ", again as " + copy);
        }
        if (primary.keeps(copy)
            && end.isMissing(original, primary)
            && end.operator
                .all("links/failover")
                .allMatch(it -> it.promisedWholeTransactions(original.write().producer))) {
          fail("keeps a copy of the undone " + original);
        }
      }
    }
    end.items(primary, input)
        .filter(item -> !copied.contains(item.value()) && !end.isCompactable(item, primary))
        .forEach(item -> fail("did not copy " + item));
  }

  private void fail(String message) {
    throw new InvariantBroken(GroupsSkipNothing.class, group.name() + " " + message).at(input);
  }
}
