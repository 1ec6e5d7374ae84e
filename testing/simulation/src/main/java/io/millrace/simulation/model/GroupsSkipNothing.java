package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Topology;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// A group gets every record that the primary keeps, unless its offsets were reset there, and no
/// aborted record. A copier processes each exactly once, unless a failover's plan said otherwise.
///
/// In an active-active topology, a regional consumer is a view, which gets every record in each
/// cluster. The other groups are workers, whose position moves with the topic.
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
      if (client.kind().hasGroup()) {
        var rule = new GroupsSkipNothing(end, client);
        rule.checkIsolation();
        if (client.kind() == ClientKind.SHARE_CONSUMER && end.operator.switches().isEmpty()) {
          rule.checkExpiredJobs(end.view(end.program.origin()));
        }
        (rule.isView() ? end.views() : end.primaries())
            .forEach(
                client.kind() == ClientKind.COPIER ? rule::checkCopies : rule::checkDeliveries);
      }
    }
  }

  /// Plain links recognize a view only while both exist, and it has its offsets at a mirror.
  private boolean isView() {
    Topology topology = end.program.topology();
    return group.kind() == ClientKind.REGIONAL_CONSUMER
        && (topology == Topology.MESH
            || (topology == Topology.TWO_WAY
                && !end.program.has("links/delete")
                && !end.faults.hasReplacedCluster()
                && !end.operator.any(it -> it.has("group", group.name()))));
  }

  private void checkIsolation() {
    for (ClusterView view : end.views()) {
      for (String value : end.clients.deliveredTo(group, view.name())) {
        Write.Item item = end.clients.item(value);
        // The marker that aborted it may be lost.
        if (item.write().aborted && !rewinds(view).wasReplaced(end, item, item.offset())) {
          fail("got the aborted " + item);
        }
      }
    }
  }

  /// A new group begins at the log start offset, so earlier records were never its jobs.
  private void checkExpiredJobs(ClusterView view) {
    long startedNanos = startedNanos(view);
    Set<String> delivered = end.clients.deliveredTo(group, view.name());
    if (!end.mayBeCompacted(group.topic())
        && rewinds(view).commands(input).isEmpty()
        && end.faults.restores(view.name()).findAny().isEmpty()
        && view.health().problems().stream().noneMatch(it -> it.kind().startsWith("share_"))) {
      end.clients.items.values().stream()
          .filter(item ->
              item.partition().equals(input)
                  && item.write().isAcknowledged()
                  && item.write().acknowledgedNanos > startedNanos
                  && !delivered.contains(item.value())
                  && !view.keeps(item)
                  && end.removals(item, view).anyMatch(Removal::isRoutine)
                  // A command may have removed it before it would have expired.
                  && end.removals(item, view)
                      .allMatch(it -> it.isRoutine() || wasGoneBefore(item, it)))
          .filter(item -> !excuse(Excuse.CHANGED_GROUP, input, isGivenUp(item)))
          .findFirst()
          .ifPresent(item -> fail("never got " + item));
    }
  }

  /// The first delivery, if a step or a fault may have delayed the group's start; otherwise 0.
  private long startedNanos(ClusterView view) {
    boolean mayBeLate =
        end.faults.in(view.name()).findAny().isPresent()
            || end.program.steps().stream()
                .anyMatch(it ->
                    it.action().equals(Step.STOP_CLIENT) && it.options().is("group", group.name()));
    return end.clients.deliveryNanos(group, view.name()).values().stream()
        .min(Long::compare)
        .filter(_ -> mayBeLate)
        .orElse(0L);
  }

  /// Whether a command has moved the group past the record, or deleted its offsets afterwards.
  private boolean isGivenUp(Write.Item item) {
    return resetsBeyond(item.offset()).findAny().isPresent()
        || end.operator
            .all("delete-groups", "delete-share-group-offsets")
            .anyMatch(
                it -> it.has("group", group.name()) && item.write().beganNanos < it.acceptedNanos);
  }

  private boolean wasGoneBefore(Write.Item item, Removal command) {
    return end.model.copies.losses(item).get(item.write().cluster) instanceof CopyLedger.Loss loss
        && loss.nanos() < command.sentNanos();
  }

  private void checkDeliveries(ClusterView primary) {
    boolean regional = group.kind() == ClientKind.REGIONAL_CONSUMER;
    List<ClusterView> places =
        isView() || (regional && keepsOwnOffsets(primary)) ? List.of(primary) : end.views();
    Predicate<String> isDelivered =
        value ->
            places.stream()
                .anyMatch(view -> end.clients.deliveredTo(group, view.name()).contains(value));
    primary
        .log(input)
        .offsets()
        .forEach((value, offset) -> {
          Write.Item item = end.clients.item(value);
          if (isDelivered.test(value)
              || maySkip(
                  item, offset, primary, isDelivered, () -> passedNanos(offset, primary, places))
              || excuse(
                  Excuse.LATE_COMMIT, item, end.model.lateCommits.skip(group, primary, offset))) {
            return;
          }
          if (!excuse(
              Excuse.CHANGED_GROUP,
              input,
              resetsBeyond(offset).anyMatch(reset -> regional || isDeliberate(reset)))) {
            fail("skipped " + item + " at offset " + offset + " in " + primary.name());
          }
        });
  }

  private boolean maySkip(
      Write.Item item,
      long offset,
      ClusterView primary,
      Predicate<String> isProcessed,
      LongSupplier skippedNanos) {
    return excuse(
            Excuse.REMOVED_UNREAD,
            item,
            end.mayHaveBeenTrimmed(item, offset, primary)
                || mayHaveBeenCompacted(item, primary, skippedNanos))
        || excuse(Excuse.REUSED_OFFSET, item, isSkippedAfterRewind(item, primary, isProcessed));
  }

  private boolean excuse(Excuse excuse, Object subject, boolean applies) {
    return end.model.excuses.grant(excuse, subject, applies);
  }

  private Stream<Attempt> resetsBeyond(long offset) {
    return end.operator
        .all("offset-commit", "alter-share-group-offsets")
        .filter(it -> it.has("group", group.name()) && it.step.options().number("offset") > offset);
  }

  private Rewinds rewinds(ClusterView view) {
    return new Rewinds(end.model, view.name());
  }

  /// A running consumer, or the offsets that a link copies, may be beyond the end of a log that a
  /// restore or a command has replaced. A consumer also stops at remote segments that are gone.
  private boolean isSkippedAfterRewind(
      Write.Item item, ClusterView primary, Predicate<String> isProcessed) {
    long offset = primary.log(input).offsets().getOrDefault(item.value(), -1L);
    boolean linked = end.operator.mayMirror(primary.name());
    return end.reusesOffset(item, primary)
        || (linked
            && end.faults
                .restores()
                .anyMatch(it -> item.write().acknowledgedNanos > it.backupNanos())
            && precedesEndOfOtherLog(offset, primary, isProcessed))
        || rewinds(primary).commands(input).stream()
            .filter(command -> offset >= end.operator.commonEnd(command))
            .map(end.operator::doneNanos)
            .anyMatch(doneNanos ->
                precedesEndOfOtherLog(
                    offset,
                    primary,
                    isProcessed.and(it -> end.clients.item(it).write().beganNanos > doneNanos)))
        || (ClusterView.reports(primary.health(), ClusterView.REMOTE_UNREADABLE, input)
            && end.operator.mayLackRemoteSegments(primary.name(), input));
  }

  /// Whether a position in another version of the partition may lie beyond the offset. Markers can
  /// follow its last known record, so it may extend to the next record that the group has
  /// processed.
  private boolean precedesEndOfOtherLog(
      long offset, ClusterView primary, Predicate<String> isProcessed) {
    ClusterView.Contents log = primary.log(input);
    long lastOffset =
        end.clients.items.values().stream()
            .filter(it -> it.partition().equals(input) && !log.stored().containsKey(it.value()))
            .mapToLong(Write.Item::offset)
            .max()
            .orElse(-1);
    return log.offsets().entrySet().stream()
        .noneMatch(it ->
            lastOffset < it.getValue() && it.getValue() < offset && isProcessed.test(it.getKey()));
  }

  /// Compaction explains no skip before the key was written again.
  private boolean mayHaveBeenCompacted(
      Write.Item item, ClusterView primary, LongSupplier skippedNanos) {
    if (!end.isCompactable(item, primary)) {
      return false;
    }
    long nanos = skippedNanos.getAsLong();
    return item.isTombstone()
        || end.clients.successors(item).anyMatch(later -> later.write().beganNanos <= nanos);
  }

  /// When the group had passed an offset for good. A share group returns to it when a lock expires.
  private long passedNanos(long offset, ClusterView primary, List<ClusterView> places) {
    Map<String, Long> offsets = primary.log(input).offsets();
    NavigableSet<Long> times = new TreeSet<>(Set.of(Write.NEVER));
    for (ClusterView place : places) {
      end.clients
          .deliveryNanos(group, place.name())
          .forEach((value, nanos) -> {
            if (offsets.getOrDefault(value, -1L) > offset) {
              times.add(nanos);
            }
          });
    }
    if (group.kind() != ClientKind.SHARE_CONSUMER) {
      return times.first();
    }
    long lockNanos = (end.program.scenario().hasDefaultTimers() ? 30 : 2) * Step.SECOND;
    return times
        .tailSet(end.faults.propagatedNanos(FaultHistory.plus(times.first(), lockNanos)), true)
        .first();
  }

  /// At a mirror, a regional group starts from copied offsets. It is independent once it has
  /// committed there, which the plan of the next switch states.
  private boolean keepsOwnOffsets(ClusterView primary) {
    List<Attempt> switches = end.operator.switches();
    return primary.name().equals(end.program.origin())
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
    boolean neverMirrored = !end.operator.mayMirror(primary.name());
    if (!(end.operator.followedRunbook() || (neverMirrored && keepsInternalTopics(primary)))
        || end.operator.any(
            it -> it.isFailover() && !neverMirrored && !it.promisedWholeTransactions(group))) {
      return;
    }
    Set<String> kept = new HashSet<>();
    Set<String> copied = new HashSet<>();
    for (Write.Item copy : end.clients.items.values()) {
      if (copy.write().producer.equals(group)
          && copy.input() instanceof String value
          && (!neverMirrored || copy.write().cluster.equals(primary.name()))
          && !end.isMissing(copy, primary)) {
        copied.add(value);
        Write.Item original = end.clients.item(value);
        if (primary.keeps(copy)
            && !kept.add(value)
            && original.write().producer.kind() != ClientKind.PLAIN
            && !excuse(Excuse.CHANGED_GROUP, input, mayBeReadAgain(original, primary))) {
          fail("copied twice: " + original + ", again as " + copy);
        }
        if (primary.keeps(copy)
            && end.isMissing(original, primary)
            && !rewinds(primary).wasReplaced(end, original, original.offset())
            && end.operator
                .all("links/failover")
                .allMatch(it -> it.promisedWholeTransactions(original.write().producer))) {
          fail("keeps a copy of the undone " + original);
        }
      }
    }
    boolean blocked = end.operator.blockedByCommand(group.topic());
    primary
        .log(input)
        .offsets()
        .forEach((value, offset) -> {
          Write.Item item = end.clients.item(value);
          if (!copied.contains(value)
              && !excuse(Excuse.CHANGED_GROUP, input, resetsBeyond(offset).findAny().isPresent())
              && !maySkip(
                  item, offset, primary, copied::contains, () -> copiedLaterNanos(item, primary))
              // A copier that cannot write stops, but skips nothing.
              && !(blocked && copiedLaterNanos(item, primary) == Write.NEVER)) {
            fail("did not copy " + item);
          }
        });
  }

  /// Whether a command has changed the group's offset after the record was written. A mirror's
  /// offset may take effect at any later switch.
  private boolean mayBeReadAgain(Write.Item item, ClusterView primary) {
    boolean linked = end.operator.mayMirror(primary.name());
    return Stream.concat(
            end.operator.all().filter(it -> it.has("group", group.name())),
            rewinds(primary).commands(input).stream())
        .anyMatch(it ->
            linked
                || (it.isAt(primary.name())
                    && item.write().beganNanos < end.operator.doneNanos(it)));
  }

  /// Whether every metadata backup lists the topics with the copier's offsets and transactions.
  private boolean keepsInternalTopics(ClusterView primary) {
    return end.faults
        .restores(primary.name())
        .allMatch(restore ->
            restore.wholeDisks()
                || end.clients.writes.stream()
                    .anyMatch(it ->
                        it.producer.equals(group) && it.acknowledgedNanos < restore.backupNanos()));
  }

  /// When the first transaction began that has copied a later record.
  private long copiedLaterNanos(Write.Item item, ClusterView primary) {
    Map<String, Long> offsets = primary.log(input).offsets();
    long offset = offsets.getOrDefault(item.value(), Long.MAX_VALUE);
    return end.items(primary, new TopicPartition(group.topic(), Program.SharedTopic.OUTPUT))
        .filter(copy -> copy.input() != null && offsets.getOrDefault(copy.input(), -1L) > offset)
        .mapToLong(copy -> copy.write().beganNanos)
        .min()
        .orElse(Write.NEVER);
  }

  private void fail(String message) {
    throw new InvariantBroken(GroupsSkipNothing.class, group.name() + " " + message).at(input);
  }
}
