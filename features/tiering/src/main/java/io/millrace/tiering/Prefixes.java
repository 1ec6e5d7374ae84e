package io.millrace.tiering;

import io.millrace.log.epoch.EpochFile;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.tier.LogPrefix;
import io.millrace.replication.remote.LeaderRemoteOffsets;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.LocalLog;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierTraffic;
import io.millrace.tiering.store.Completion;
import java.io.IOException;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;

/// Fetches what a replica needs to begin behind a remote segment: leader epochs and producers.
record Prefixes(TierHost host, Catalog catalog, TopicIdPartition partition) {

  /// For a follower. The leader's last remote segment has the epochs of all before it, and these
  /// tell which segments are the leader's. A leader whose file of epochs is corrupt names no epoch.
  ///
  /// @param mayReplay whether a lagging catalog has had time to spare a [PrefixReplay]
  void toFollow(LeaderRemoteOffsets leader, boolean mayReplay, Completion<LogPrefix> then) {
    RemoteSegment last =
        live()
            .filter(segment ->
                segment.endOffset() == leader.lastRemoteOffset() + 1
                    && (leader.lastRemoteEpoch() < 0
                        || segment.lastEpoch() == leader.lastRemoteEpoch()))
            .max(Comparator.comparingInt(RemoteSegment::lastEpoch))
            .orElse(null);
    if (last == null && mayReplay && partialSegment(leader) instanceof RemoteSegment partial) {
      read(
          partial,
          IndexType.LEADER_EPOCH,
          then,
          epochs -> new PrefixReplay(host, leader, epochs, then).begin(live().toList()));
      return;
    }
    if (last == null || last.endOffset() < leader.localStartOffset()) {
      then.onFailed(new IOException(Catalog.TOPIC + " lacks the leader's last segment so far"));
      return;
    }
    fetch(
        last,
        leader.logStartOffset(),
        epochs ->
            host.settings().startsAtLastTiered()
                ? last
                : live()
                    .filter(segment ->
                        segment.endOffset() >= leader.localStartOffset()
                            && segment.endOffset() > leader.logStartOffset()
                            && segment.endOffset() < last.endOffset()
                            && segment.belongsTo(epochs))
                    .min(Comparator.comparingLong(RemoteSegment::endOffset))
                    .orElse(last),
        then);
  }

  /// The segment that serves the leader only up to its local start, as its last one.
  private @Nullable RemoteSegment partialSegment(LeaderRemoteOffsets leader) {
    long end = leader.localStartOffset();
    return end != leader.lastRemoteOffset() + 1
        ? null
        : live()
            .filter(segment -> segment.startOffset() < end && end < segment.endOffset())
            .max(Comparator.comparingInt(RemoteSegment::lastEpoch))
            .orElse(null);
  }

  /// For a leader with an empty log: all that the latest leader before it has copied.
  ///
  /// @param onNothing runs instead where remote storage has no segment
  void toLead(
      int leaderEpoch, LocalLog.Saver saver, Runnable onNothing, Completion<LogPrefix> then) {
    new EmptyLogCheck(
            host,
            catalog,
            partition,
            leaderEpoch,
            saver,
            host.control()
                .then(
                    deletedBelow -> {
                      RemoteSegment last =
                          live()
                              .filter(segment -> segment.lastEpoch() < leaderEpoch)
                              .max(RemoteSegment.BY_PROGRESS)
                              .orElse(null);
                      if (catalog.segmentsOf(partition) == null) {
                        then.onFailed(new IOException(Catalog.TOPIC + " is being reloaded"));
                      } else if (last == null) {
                        onNothing.run();
                      } else {
                        long first =
                            live().mapToLong(RemoteSegment::startOffset).min().orElseThrow();
                        fetch(
                            last,
                            Math.clamp(deletedBelow, first, last.endOffset() - 1),
                            _ -> last,
                            then);
                      }
                    },
                    then::onFailed))
        .begin();
  }

  private Stream<RemoteSegment> live() {
    PartitionSegments segments = catalog.segmentsOf(partition);
    return segments == null
        ? Stream.empty()
        : segments.all().stream().filter(RemoteSegment::isLive);
  }

  /// @param choice the segment to begin behind, by the epochs of `last`
  private void fetch(
      RemoteSegment last,
      long logStartOffset,
      Function<LeaderEpochs, RemoteSegment> choice,
      Completion<LogPrefix> then) {
    Completion<LogPrefix> counted =
        host.traffic().counted(TierTraffic.Call.BUILD_STATE, partition.topic(), 0, then);
    read(
        last,
        IndexType.LEADER_EPOCH,
        counted,
        epochs -> {
          try {
            RemoteSegment chosen = choice.apply(EpochFile.parse(epochs));
            read(
                chosen,
                IndexType.PRODUCER_SNAPSHOT,
                counted,
                producers ->
                    counted.onDone(
                        new LogPrefix(logStartOffset, chosen.endOffset(), epochs, producers)));
          } catch (IOException e) {
            counted.onFailed(e);
          }
        });
  }

  private void read(
      RemoteSegment segment, IndexType type, Completion<?> end, Consumer<byte[]> next) {
    host.store().readIndex(segment.metadata(), type, host.control().then(next, end::onFailed));
  }
}
