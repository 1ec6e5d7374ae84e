package io.millrace.tiering.catalog;

import static java.util.function.Predicate.not;

import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.PartitionManifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the segments to a partition's catalog that the store has and the catalog has lost.
///
/// ```
///  read the manifest --> confirm the catalog --> compare lost segments with the log
///    --> read and compare pending copies --> write the difference
/// ```
///
/// An interrupted recovery can be repeated. Runs once, on the control lane.
public final class CatalogRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(CatalogRecovery.class);

  /// What the store says about offsets that still have no live segment.
  ///
  /// @param deletedBelow the manifest's log start; 0 without a manifest
  /// @param vanished listed segments that are neither in the catalog nor in the store
  /// @param manifestEpoch the leader epoch of the manifest; -1 without one
  /// @param diverges whether the manifest lists records that the log may not have
  public record Result(
      int generation,
      int manifestEpoch,
      boolean diverges,
      long deletedBelow,
      List<RemoteLogSegmentMetadata> vanished) {

    public boolean hasManifest() {
      return manifestEpoch >= 0;
    }
  }

  private final TierHost host;
  private final Catalog catalog;
  private final TopicIdPartition partition;
  private final int leaderEpoch;
  private final int generation;
  private final LocalLog log;
  private final Completion<Result> then;

  private Optional<PartitionManifest> manifest = Optional.empty();

  /// Below this offset the manifest has the history of the log.
  private long commonEnd = Long.MAX_VALUE;

  private boolean diverges;

  /// Live copies of local records whose objects the undone history has deleted.
  private List<RemoteLogSegmentMetadata> deletedCopies = List.of();

  public CatalogRecovery(
      TierHost host,
      Catalog catalog,
      TopicIdPartition partition,
      int leaderEpoch,
      LocalLog log,
      Completion<Result> then) {
    this.host = host;
    this.catalog = catalog;
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.generation = catalog.generation(partition);
    this.log = log;
    this.then = then;
  }

  public void begin() {
    host.store()
        .metadata()
        .readManifest(
            partition,
            step((found, _) -> {
              manifest = found;
              catalog.confirm(partition, step((_, plan) -> compareListed(plan)));
            }));
  }

  private void compareListed(RecoveryPlan plan) {
    long known = plan.lastLiveStart();
    List<RemoteLogSegmentMetadata> unknown =
        plan.lost().stream().filter(each -> each.endOffset() >= known).toList();
    log.comparison()
        .findCommonEnd(
            unknown,
            step((end, now) -> {
              commonEnd = Math.max(known, end);
              diverges = unknown.stream().anyMatch(each -> each.endOffset() >= commonEnd);
              if (diverges) {
                LOG.warn(
                    "The remote segments of {} do not match its log from offset {} on, as after a restore of all disks. The local records are kept, and those segments stay in the store",
                    partition.topicPartition(),
                    commonEnd);
                findDeletedCopies(now);
              } else {
                findExisting(plan(now.catalog()));
              }
            }));
  }

  /// Compaction may have merged live segments into one that is not restored. They must be uploaded
  /// again before local retention relies on them.
  private void findDeletedCopies(RecoveryPlan plan) {
    List<RemoteLogSegmentMetadata> copies = plan.unlistedCopies(log);
    host.store()
        .metadata()
        .existing(
            copies,
            step((existing, now) -> {
              deletedCopies = copies.stream().filter(not(Set.copyOf(existing)::contains)).toList();
              findExisting(now);
            }));
  }

  /// The manifest may have been outdated, so only segments that still exist are restored.
  private void findExisting(RecoveryPlan plan) {
    host.store().metadata().existing(plan.lost(), step(this::findPending));
  }

  private void findPending(List<RemoteLogSegmentMetadata> existing, RecoveryPlan plan) {
    long start = Math.max(log.logStartOffset(), deletedBelow());
    if (existing.isEmpty() && plan.firstUncovered(start) >= log.localStartOffset()) {
      write(deletedCopies.stream().map(this::discard).toList(), plan);
      return;
    }
    host.store()
        .metadata()
        .readPending(
            partition,
            step((pending, now) ->
                comparePending(
                    existing,
                    now.continuation(usable(pending, now), start, log.localStartOffset()),
                    now)));
  }

  private void comparePending(
      List<RemoteLogSegmentMetadata> existing,
      List<RemoteLogSegmentMetadata> copies,
      RecoveryPlan plan) {
    log.comparison()
        .findCommonEnd(
            copies.stream().filter(plan::isLost).toList(),
            step((end, now) ->
                restore(existing, now.limitedTo(copies, log.logStartOffset(), end), now)));
  }

  /// Outdated segments are discarded first: after an interruption, the next attempt must still find
  /// listed segments lost.
  private void restore(
      List<RemoteLogSegmentMetadata> existing,
      List<RemoteLogSegmentMetadata> copies,
      RecoveryPlan plan) {
    List<Change> changes = new ArrayList<>();
    Stream.concat(
            deletedCopies.stream(), plan.outdated(existing, copies, log.logStartOffset()).stream())
        .distinct()
        .forEach(each -> changes.add(discard(each)));
    changes.addAll(
        announce(Stream.concat(copies.stream().filter(plan::isLost), existing.stream()).toList()));
    plan.replacedBy(copies, log.logStartOffset()).stream()
        .filter(each -> !plan.isLost(each) || existing.contains(each))
        .forEach(each -> changes.add(discard(each)));
    write(changes, plan);
  }

  private Change discard(RemoteLogSegmentMetadata segment) {
    return Change.of(
        host,
        RemoteSegment.of(partition, segment, 0),
        RemoteLogSegmentState.DELETE_SEGMENT_STARTED);
  }

  private void finish(RecoveryPlan plan) {
    then.onDone(
        new Result(
            generation,
            manifest.map(PartitionManifest::leaderEpoch).orElse(-1),
            diverges,
            deletedBelow(),
            plan.lost()));
  }

  private long deletedBelow() {
    return manifest.map(PartitionManifest::logStartOffset).orElse(0L);
  }

  private List<Change> announce(List<RemoteLogSegmentMetadata> segments) {
    if (!segments.isEmpty()) {
      LOG.warn(
          "{} lacks {} remote segments of {}. They are restored from the store",
          Catalog.TOPIC,
          segments.size(),
          partition.topicPartition());
    }
    return segments.stream().flatMap(segment -> Change.announcing(segment).stream()).toList();
  }

  private void write(List<Change> changes, RecoveryPlan plan) {
    if (changes.isEmpty()) {
      finish(plan);
      return;
    }
    List<Change> batch = changes.subList(0, Math.min(changes.size(), Catalog.MOST_CHANGES));
    catalog.write(
        partition,
        leaderEpoch,
        batch,
        step((_, now) -> {
          if (batch.stream().allMatch(change -> isApplied(change, now.catalog()))) {
            write(changes.subList(batch.size(), changes.size()), now);
          } else {
            then.onFailed(new IOException("another broker has written to " + Catalog.TOPIC));
          }
        }));
  }

  private static boolean isApplied(Change change, PartitionSegments segments) {
    return !(change.record() instanceof RemoteLogSegmentMetadataUpdate update)
        || (segments.get(update.remoteLogSegmentId().id()) instanceof RemoteSegment segment
            && segment.state().id() >= update.state().id());
  }

  /// Continues with the catalog as it is by then, unless it has lost records again.
  private <T> Completion<T> step(BiConsumer<T, RecoveryPlan> next) {
    return host.control()
        .then(
            result -> {
              PartitionSegments segments = catalog.segmentsOf(partition);
              if (segments == null || catalog.generation(partition) != generation) {
                then.onFailed(Catalog.notRead());
              } else {
                next.accept(result, plan(segments));
              }
            },
            then::onFailed);
  }

  private RecoveryPlan plan(PartitionSegments segments) {
    var all = new RecoveryPlan(segments, listed(), log.epochs());
    return new RecoveryPlan(
        segments,
        all.limitedTo(usable(all.listed(), all), log.logStartOffset(), commonEnd),
        log.epochs());
  }

  /// An empty log continues after the segments of earlier leader epochs. Other segments would pass
  /// for copies of the records that it is about to accept.
  private List<RemoteLogSegmentMetadata> usable(
      List<RemoteLogSegmentMetadata> stored, RecoveryPlan plan) {
    return stored.stream()
        .filter(each ->
            !log.isEmpty()
                || !plan.isLost(each)
                || each.segmentLeaderEpochs().lastKey() < leaderEpoch)
        .toList();
  }

  private List<RemoteLogSegmentMetadata> listed() {
    return manifest.stream()
        .flatMap(found -> found.segments().stream())
        .filter(segment -> segment.endOffset() >= log.logStartOffset())
        .toList();
  }
}
