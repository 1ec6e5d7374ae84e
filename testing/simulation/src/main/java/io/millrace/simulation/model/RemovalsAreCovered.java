package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.model.CopyLedger.Copy;
import io.millrace.simulation.model.CopyLedger.Loss;
import io.millrace.simulation.model.CopyLedger.Place;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog.Damage;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// When the last copy of an acknowledged record disappears from the disks and the stores, either a
/// fault did it, or one of these covers the record at that moment:
///
/// - the retention or compaction that its topic was created with;
/// - a command that removed it, and then a purge, a reported eviction, or damage to that copy.
///
/// The [CopyLedger] fixes the moment. The verdict waits for the end of the run, when it is known
/// which commands were refused and which records were acknowledged.
record RemovalsAreCovered(FinalState end, Write.Item item) {

  static void check(FinalState end) {
    end.model.fates.forEach((item, outcome) -> {
      // These losses follow from the one that the model has already accepted.
      boolean accepted =
          outcome == Excuse.UNDONE || outcome == Excuse.UNREADABLE || outcome == Excuse.MARKER_LOST;
      if (!accepted && end.model.copies.of(item).findAny().isEmpty()) {
        new RemovalsAreCovered(end, item).checkLoss();
      }
    });
  }

  /// A mirror may outlast its source's copy, but it does not keep the record for the source.
  private void checkLoss() {
    var losses = end.model.copies.losses(item);
    if (losses.isEmpty()) {
      throw broken("was on no disk");
    }
    Loss last = losses.lastEntry().getValue();
    if (!isCovered(last) && !isCovered(losses.getOrDefault(item.write().cluster, last))) {
      throw broken(
          "lost its last copy at %s s, and nothing covers that: %s"
              .formatted(Step.seconds(last.nanos()), last.copy()));
    }
  }

  private boolean isCovered(Loss loss) {
    List<Removal> removals =
        Stream.concat(
                end.covering(item, loss.copy().cluster(), loss.nanos()), end.sideRemovals(item))
            .toList();
    return loss.byFault()
        || removals.stream().anyMatch(it -> isFinal(it, loss.nanos()))
        || damage(loss.copy(), removals, loss.nanos()) != null;
  }

  /// Whether the removal bypasses the trash, or has left it by this time. An unlisted log leaves
  /// with its topic.
  private boolean isFinal(Removal removal, long nanos) {
    return removal.isRoutine()
        || isPurged(removal, nanos)
        || (removal.cause() instanceof Removal.Deletion && end.unlistedNanos(item) < nanos);
  }

  boolean isPurged(Removal removal, long nanos) {
    return end.operator
        .all("trash/purge")
        .anyMatch(it ->
            it.has("topic", removal.topic())
                && (it.isAt(item.write().cluster) || removal.isAt(it.step.cluster()))
                && it.sentNanos <= nanos
                && Math.max(removal.sentNanos(), item.write().beganNanos)
                    < end.operator.doneNanos(it));
  }

  /// Why the cluster may be unable to restore the record: its last copy was lost through damage, or
  /// each remaining one is damaged.
  @Nullable Excuse damageIn(String cluster, List<Removal> removals) {
    List<Copy> copies =
        end.model.copies.of(item).filter(it -> it.cluster().equals(cluster)).toList();
    if (copies.isEmpty()) {
      return end.model.copies.losses(item).get(cluster) instanceof Loss loss
          ? damage(loss.copy(), removals, loss.nanos())
          : null;
    }
    return copies.stream().allMatch(it -> damage(it, removals, Write.NEVER) != null)
        ? damage(copies.getFirst(), removals, Write.NEVER)
        : null;
  }

  /// Each replica has its own trash, which is never repaired or merged with another.
  private @Nullable Excuse damage(Copy copy, List<Removal> removals, long nanos) {
    long removedNanos = removals.stream().mapToLong(Removal::sentNanos).min().orElse(Write.NEVER);
    List<Damage> damages =
        end.faults
            .damages(copy.cluster(), item.write().beganNanos, removedNanos)
            .filter(it -> it.nanos() <= nanos && concerns(it, removals))
            .toList();
    boolean lost =
        isRestorable(copy, removedNanos)
            ? damages.stream().anyMatch(it -> it.node() == copy.node())
            : damages.stream().map(Damage::node).distinct().count() >= trashCopies(copy.cluster());
    if (!lost || damages.stream().noneMatch(this::mayReach)) {
      return null;
    }
    return damages.stream().allMatch(Damage::evicted) ? Excuse.EVICTED : Excuse.DESTROYED;
  }

  /// Whether a restore can use this copy without the trash of another broker. A follower may not
  /// know that a record is committed, and a log may move or leave its records to the store.
  private boolean isRestorable(Copy copy, long removedNanos) {
    return item.write().completedNanos < removedNanos
        && (copy.place() == Place.TRASH
            || (copy.place() == Place.LOG
                && !end.isTiered(item.write().topic())
                && !hasMoved(copy.cluster())));
  }

  private boolean hasMoved(String cluster) {
    return reassignedSizes(cluster).findAny().isPresent()
        || end.faults.in(cluster).anyMatch(it -> it.kind() == FaultKind.MEMBERSHIP);
  }

  /// The fewest brokers whose trash had the record. One replica may have missed it.
  private int trashCopies(String cluster) {
    int replicas = reassignedSizes(cluster).reduce(end.program.scenario().replicas(), Math::min);
    return Math.max(1, replicas - 1);
  }

  private Stream<Integer> reassignedSizes(String cluster) {
    return end.operator
        .all("alter-partition-reassignments", "replication-factor")
        .filter(it -> it.isAt(cluster) && it.names(item.partition()))
        .map(it -> it.step.options())
        .map(it -> it.has("factor") ? it.integer("factor") : it.text("replicas").split(",").length);
  }

  private boolean concerns(Damage damage, List<Removal> removals) {
    String topic = damage.partition().topic();
    return damage.partition().partition() == item.partition().partition()
        && removals.stream()
            .map(Removal::topic)
            .anyMatch(
                it -> topic.equals(it) || topic.startsWith(it + Program.SharedTopic.RESTORED));
  }

  /// A side topic has other offsets, and a transaction needs its later marker.
  private boolean mayReach(Damage damage) {
    return damage.fromOffset() <= item.offset()
        || item.offset() < 0
        || item.write().isTransaction()
        || !damage.partition().topic().equals(item.write().topic());
  }

  private InvariantBroken broken(String message) {
    return new InvariantBroken(RemovalsAreCovered.class, item + " " + message).at(item.partition());
  }
}
