package io.millrace.simulation.model;

import io.millrace.admin.link.LinkReport;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.FaultLog.Restore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// The clusters as they were last read, and the events that name a record that one of them lacks.
final class FinalState {
  final Model model;
  final Program program;
  final ClientHistory clients;
  final OperatorHistory operator;
  final FaultHistory faults;
  final long nowNanos;
  private final Map<String, ClusterView> views;
  private final List<Removal> removals;

  FinalState(Model model, Map<String, ClusterView> views) {
    this.model = model;
    this.program = model.program;
    this.clients = model.clients;
    this.operator = model.operator;
    this.faults = model.faults;
    this.nowNanos = model.nanos.getAsLong();
    this.views = views;
    this.removals = Removals.of(program, operator);
  }

  List<ClusterView> views() {
    return List.copyOf(views.values());
  }

  ClusterView view(String cluster) {
    return Objects.requireNonNull(views.get(cluster));
  }

  List<ClusterView> primaries() {
    return views.values().stream().filter(view -> operator.isPrimary(view.name())).toList();
  }

  Stream<Write.Item> items(ClusterView view, TopicPartition partition) {
    return view.log(partition).offsets().keySet().stream().map(clients::item);
  }

  boolean grant(Excuse excuse, Object subject, boolean applies) {
    return model.excuses.grant(excuse, subject, applies);
  }

  Program.SharedTopic topic(String name) {
    return program.topics().get(program.topicNames().indexOf(name));
  }

  /// Whether the cluster lacks the record, and no event names it.
  boolean isMissing(Write.Item item, ClusterView view) {
    return !view.keeps(item)
        && removals(item, view).findAny().isEmpty()
        && !faults.undid(item)
        && unlistedNanos(item) == Write.NEVER
        && MissingKeysReturn.undoneSuccessors(this, item).isEmpty()
        && !isUnreadable(item, view);
  }

  /// The removals that name the record in this cluster, the routine ones first.
  Stream<Removal> removals(Write.Item item, ClusterView view) {
    return covering(item, view.name(), nowNanos).filter(it -> hasTakenEffect(it, item, view));
  }

  /// The settings and commands that allow a log of this cluster to lose the record by this time.
  Stream<Removal> covering(Write.Item item, String cluster, long nanos) {
    return applicable(item, cluster)
        .filter(it ->
            it.sentNanos() <= nanos && covers(it, item, Math.min(nanos, untilNanos(it, cluster))));
  }

  /// Whether a trim in this cluster has covered the record at this offset. A leader may have
  /// applied it, although its successor has the record.
  boolean mayHaveBeenTrimmed(Write.Item item, long offset, ClusterView view) {
    return applicable(item, view.name())
        .anyMatch(it ->
            it.isAt(view.name())
                && it.cause() instanceof Removal.Trim(int partition, long belowOffset)
                && partition == item.partition().partition()
                && offset < belowOffset);
  }

  /// The commands that may have removed the record from a side topic, where it has another offset.
  Stream<Removal> sideRemovals(Write.Item item) {
    String side = item.write().topic() + LinkReport.SIDE_TOPIC_SUFFIX;
    return removals.stream()
        .filter(it ->
            it.topic().equals(side)
                && item.write().beganNanos < it.untilNanos()
                && mayBeSaved(item));
  }

  /// A mirror follows the trims, settings and truncations of its source, but not its deletions. Its
  /// copy of a setting can outlast the original.
  private Stream<Removal> applicable(Write.Item item, String cluster) {
    boolean mirrors = operator.mayMirror(cluster);
    return removals.stream()
        .filter(it ->
            it.topic().equals(item.write().topic())
                && (it.isRoutine()
                    || it.isAt(cluster)
                    || (mirrors && !(it.cause() instanceof Removal.Deletion)))
                && item.write().beganNanos < untilNanos(it, cluster));
  }

  private long untilNanos(Removal removal, String cluster) {
    boolean isSetting =
        removal.cause() instanceof Removal.Retention
            || removal.cause() instanceof Removal.Compaction;
    return isSetting && operator.mayMirror(cluster) ? Write.NEVER : removal.untilNanos();
  }

  /// The trash takes a removal for routine within a hundredth of the retention.
  private boolean covers(Removal removal, Write.Item item, long nanos) {
    int index = item.partition().partition();
    return switch (removal.cause()) {
      case Removal.Deletion(var topicId) -> item.mayBeIn(topicId);
      case Removal.Trim(int partition, long belowOffset) ->
          partition == index && item.offset() < belowOffset;
      case Removal.Retention(long ms) -> faults.ageMs(item.write(), nanos) >= ms - ms / 100;
      case Removal.Compaction() ->
          item.isTombstone()
              ? mayExpire(item)
              : clients.successors(item).anyMatch(later -> later.write().beganNanos <= nanos);
      case Removal.UncleanElection(int partition, long fromOffset) ->
          partition == index && (item.offset() >= fromOffset || mayLoseMarker(item, fromOffset));
    };
  }

  /// Whether the log in this view shows the removal that covers the record.
  private boolean hasTakenEffect(Removal removal, Write.Item item, ClusterView view) {
    long untilNanos = Math.min(nowNanos, untilNanos(removal, view.name()));
    return switch (removal.cause()) {
      case Removal.Deletion _, Removal.UncleanElection _ -> true;
      case Removal.Trim _ ->
          isBeforeStart(item, view)
              || (removal.isAt(item.write().cluster) && logEndedNanos(item, view) != Write.NEVER);
      case Removal.Retention(long ms) -> hasExpired(item, view, ms, untilNanos);
      case Removal.Compaction() ->
          isReplaced(
              item,
              untilNanos,
              later -> view.keepsAbove(later, item.offset()) || isSavedWith(item, later),
              view);
    };
  }

  /// Whether the marker of the record's transaction may lie at or above this offset.
  boolean mayLoseMarker(Write.Item item, long offset) {
    Write write = item.write();
    return write.isTransaction()
        && clients.items.values().stream()
            .noneMatch(next ->
                next.partition().equals(item.partition())
                    && next.write().producer.equals(write.producer)
                    && next.write().beganNanos >= write.acknowledgedNanos
                    && next.offset() > item.offset()
                    && next.offset() < offset);
  }

  private boolean isBeforeStart(Write.Item item, ClusterView view) {
    ClusterView.Contents log = view.log(item.partition());
    return item.mayBeIn(log.topicId()) && Math.max(0, item.offset()) < log.startOffset();
  }

  /// Retention removes a prefix of a log. It explains no record that an earlier read has missed.
  private boolean hasExpired(Write.Item item, ClusterView view, long retentionMs, long untilNanos) {
    if (isBeforeStart(item, view) && !model.gaps.contains(item)) {
      return faults.ageMs(item.write(), untilNanos) >= retentionMs;
    }
    long endedNanos = logEndedNanos(item, view);
    return endedNanos != Write.NEVER
        && faults.ageMs(item.write(), Math.min(untilNanos, endedNanos)) >= retentionMs;
  }

  /// When the log with the record ceased to exist, so that its start offset is unknown: by a
  /// deletion, a metadata restore or a healing. [Write#NEVER] if it has not.
  private long logEndedNanos(Write.Item item, ClusterView view) {
    LongStream deletions =
        applicable(item, view.name())
            .filter(
                it -> it.cause() instanceof Removal.Deletion(var topicId) && item.mayBeIn(topicId))
            .mapToLong(it -> Math.min(nowNanos, it.untilNanos()));
    LongStream healings =
        operator.failoversAffecting(item.write()).stream()
            .mapToLong(
                it -> operator.followedRunbook() ? Math.min(nowNanos, it.healedNanos) : nowNanos);
    return Math.min(
        unlistedNanos(item), LongStream.concat(deletions, healings).max().orElse(Write.NEVER));
  }

  /// Whether a later record of the same key exists, or has expired as a tombstone.
  ///
  /// @param untilNanos the end of compaction
  boolean isReplaced(
      Write.Item item, long untilNanos, Predicate<Write.Item> exists, ClusterView view) {
    if (item.isTombstone()) {
      // Healing restores the value of a key whose tombstone has expired in the diverged tail.
      return isExpiredTombstone(item, view)
          || (mayExpire(item) && !operator.failoversAffecting(item.write()).isEmpty());
    }
    return clients
        .successors(item)
        .filter(later -> later.write().beganNanos <= untilNanos)
        .anyMatch(later -> exists.test(later) || (later.isTombstone() && mayExpire(later)));
  }

  /// A tail is compacted before it is saved, and an unlisted log before the restore.
  private boolean isSavedWith(Write.Item item, Write.Item later) {
    return (isSaved(later) && mayBeSaved(item)) || isUnlisted(later);
  }

  /// A tombstone may disappear only after the value that it deletes.
  boolean isExpiredTombstone(Write.Item item, ClusterView view) {
    return item.isTombstone() && mayExpire(item) && !view.keeps(clients.item(item.key()));
  }

  private boolean mayExpire(Write.Item tombstone) {
    Options settings = topic(tombstone.write().topic()).settings();
    return settings.has("delete.retention.ms")
        && faults.ageMs(tombstone.write(), nowNanos) >= settings.number("delete.retention.ms");
  }

  /// Replicas compact independently, so a leader may have removed such a record although the
  /// replica in this view still has it.
  boolean isCompactable(Write.Item item, ClusterView view) {
    return removals(item, view).anyMatch(it -> it.cause() instanceof Removal.Compaction);
  }

  boolean mayBeCompacted(String topic) {
    return removals.stream()
        .anyMatch(it -> it.topic().equals(topic) && it.cause() instanceof Removal.Compaction);
  }

  boolean isTiered(String topic) {
    return topic(topic).isTiered()
        || operator.values(topic, "remote.storage.enable").anyMatch("true"::equals);
  }

  /// Whether an unclean election names the record.
  boolean mayBeTruncated(Write.Item item) {
    return views.keySet().stream()
        .flatMap(cluster -> covering(item, cluster, nowNanos))
        .anyMatch(it -> it.cause() instanceof Removal.UncleanElection);
  }

  /// After two failovers, a record can be in the side topic of a cluster that only mirrored it.
  boolean isSaved(Write.Item item) {
    return views.values().stream().anyMatch(view -> view.saved(item));
  }

  /// Whether a failover has not promised to keep the record, or a restore has changed the roles.
  boolean mayBeSaved(Write.Item item) {
    return !operator.failoversAffecting(item.write()).isEmpty() || mayHaveReturnedToFormerRole();
  }

  boolean mayHaveReturnedToFormerRole() {
    return !operator.switches().isEmpty() && faults.restores().anyMatch(Restore::wholeDisks);
  }

  /// The time of a metadata restore whose backup may lack the record's partition, replicas or side
  /// topic. [Write#NEVER] without one.
  long unlistedNanos(Write.Item item) {
    Write write = item.write();
    return faults
        .restores()
        .filter(it -> !it.wholeDisks() && write.beganNanos < it.restoreNanos())
        .filter(restore ->
            item.partition().partition() >= topic(write.topic()).partitions()
                || operator.isRecreatedSince(restore, write)
                || operator.isMovedSince(restore, item.partition())
                || operator.all("create-topics").anyMatch(it -> it.has("topic", write.topic()))
                || !operator.failoversAffecting(write).isEmpty())
        .mapToLong(Restore::restoreNanos)
        .max()
        .orElse(Write.NEVER);
  }

  boolean isUnlisted(Write.Item item) {
    return model.copies.isIn(item, CopyLedger.Place.STRAY)
        && faults.restores().anyMatch(it -> !it.wholeDisks());
  }

  /// Whether the record has an offset that its cluster, or this one, had already used before a
  /// restore of all disks. Running consumers and mirrors may be beyond it.
  boolean reusesOffset(Write.Item item, ClusterView view) {
    return Stream.of(item.write().cluster, view.name())
        .anyMatch(cluster -> {
          String log = program.topology().localName(cluster, item.partition().toString());
          return faults
              .diskRestores(cluster)
              .anyMatch(it ->
                  item.write().acknowledgedNanos > it.backupNanos()
                      && item.offset() < it.endOffsets().getOrDefault(log, 0L));
        });
  }

  /// Whether the cluster reports that the record's remote segment may be gone, and a restore
  /// explains that.
  boolean isUnreadable(Write.Item item, ClusterView view) {
    return operator.mayLackRemoteSegments(view.name(), item.partition())
        && ((ClusterView.reports(view.health(), ClusterView.REMOTE_UNREADABLE, item.partition())
                && isBeforeStart(item, view))
            || view.tails(item.partition())
                .anyMatch(it -> unreadableOffsets(it) > 0 && item.offset() < it.toOffset()));
  }

  /// The gaps of an uncertain tail may have had the latest values of their keys.
  static long unreadableOffsets(LinkReport.SavedTail tail) {
    return tail.unreadableOffsets() + (tail.uncertain() ? tail.compactedOffsets() : 0);
  }
}
