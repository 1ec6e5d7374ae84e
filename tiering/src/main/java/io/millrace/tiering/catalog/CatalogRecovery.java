package io.millrace.tiering.catalog;

import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.PartitionManifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
///  read the manifest --> confirm the catalog --> read pending copies --> write the difference
/// ```
///
/// An interrupted recovery can be repeated. Runs once, on the control lane.
public final class CatalogRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(CatalogRecovery.class);

  /// What the store says about offsets that still have no live segment.
  ///
  /// @param deletedBelow the manifest's log start; 0 without a manifest
  /// @param vanished listed segments that are neither in the catalog nor in the store
  public record Result(
      int generation,
      boolean hasManifest,
      long deletedBelow,
      List<RemoteLogSegmentMetadata> vanished) {}

  private final TierHost host;
  private final Catalog catalog;
  private final TopicIdPartition partition;
  private final int leaderEpoch;
  private final int generation;
  private final Completion<Result> then;

  private Optional<PartitionManifest> manifest = Optional.empty();
  private long logStartOffset;
  private long localStartOffset;

  public CatalogRecovery(
      TierHost host,
      Catalog catalog,
      TopicIdPartition partition,
      int leaderEpoch,
      Completion<Result> then) {
    this.host = host;
    this.catalog = catalog;
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.generation = catalog.generation(partition);
    this.then = then;
  }

  /// @param localStart [Long#MAX_VALUE] for a replica that has lost its log
  public void begin(long logStart, long localStart) {
    logStartOffset = logStart;
    localStartOffset = localStart;
    host.store()
        .metadata()
        .readManifest(
            partition,
            step((found, _) -> {
              manifest = found;
              catalog.confirm(partition, step((_, plan) -> findExisting(plan)));
            }));
  }

  /// The manifest may have been outdated, so only segments that still exist are restored.
  private void findExisting(RecoveryPlan plan) {
    host.store().metadata().existing(plan.lost(), step(this::findPending));
  }

  private void findPending(List<RemoteLogSegmentMetadata> existing, RecoveryPlan plan) {
    long start = Math.max(logStartOffset, deletedBelow());
    if (existing.isEmpty() && plan.firstUncovered(start) >= localStartOffset) {
      finish(plan);
      return;
    }
    host.store()
        .metadata()
        .readPending(
            partition,
            step((pending, now) ->
                restore(existing, now.continuation(pending, start, localStartOffset), now)));
  }

  /// Outdated segments are discarded first: after an interruption, the next attempt must still find
  /// listed segments lost.
  private void restore(
      List<RemoteLogSegmentMetadata> existing,
      List<RemoteLogSegmentMetadata> copies,
      RecoveryPlan plan) {
    List<Change> changes = new ArrayList<>();
    plan.outdated(existing, copies, logStartOffset).forEach(each -> changes.add(discard(each)));
    changes.addAll(
        announce(Stream.concat(copies.stream().filter(plan::isLost), existing.stream()).toList()));
    plan.replacedBy(copies, logStartOffset).stream()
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
    then.onDone(new Result(generation, manifest.isPresent(), deletedBelow(), plan.lost()));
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

  /// An original catalog can lack only its newest records, as after a restore of all disks. A
  /// read-only store gets no uploads that could replace a segment.
  private RecoveryPlan plan(PartitionSegments segments) {
    var plan = new RecoveryPlan(segments, listed());
    return catalog.isOriginal(partition) && !host.store().metadata().isReadOnly()
        ? plan.preferringLogFrom(localStartOffset)
        : plan;
  }

  private List<RemoteLogSegmentMetadata> listed() {
    return manifest.stream()
        .flatMap(found -> found.segments().stream())
        .filter(segment -> segment.endOffset() >= logStartOffset)
        .toList();
  }
}
