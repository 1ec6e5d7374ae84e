package io.millrace.tiering.lead;

import static org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState.DELETE_SEGMENT_FINISHED;

import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierTraffic;
import io.millrace.tiering.lead.Garbage.Verdict;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// The only class that deletes records from the store, which `RemovalArchitectureTest` enforces.
///
/// @param leaderEpoch -1 for a deleted topic
record Collector(TierHost host, Catalog catalog, TopicIdPartition partition, int leaderEpoch) {

  private static final int DELETIONS_PER_STEP = 32;

  /// Takes the next step. The garbage must have been found in this step of the control lane.
  void collect(Garbage garbage, Completion<Done> then) {
    List<Change> changes = changes(garbage);
    List<RemoteSegment> due =
        garbage.with(Verdict.DELETE).stream().limit(DELETIONS_PER_STEP).toList();
    if (!garbage.orphans().isEmpty()) {
      host.store().metadata().deleteObjects(garbage.orphans(), then);
    } else if (!changes.isEmpty()) {
      catalog.write(partition, leaderEpoch, changes, then);
    } else if (garbage.wholePartition()) {
      Invariant.check(
          catalog.image().topics().getTopic(partition.topicId()) == null,
          "L6: %s is deleted from the store, but exists",
          partition);
      // The manifest goes first, so that no restore finds half a topic.
      host.store()
          .deletePartition(partition, host.control().then(_ -> delete(due, then), then::onFailed));
    } else {
      delete(due, then);
    }
  }

  /// The newest segments go first: if tiering is enabled again halfway, the rest has no gap.
  private List<Change> changes(Garbage garbage) {
    return Stream.of(
            garbage.with(Verdict.DISCARD).stream()
                .sorted(Comparator.comparingLong(RemoteSegment::endOffset).reversed())
                .map(it -> Change.discarding(host, it)),
            garbage.with(Verdict.RETIRE).stream().map(it -> Change.retiring(host, it, true)),
            garbage.with(Verdict.REINSTATE).stream().map(it -> Change.retiring(host, it, false)),
            garbage.with(Verdict.FORGET).stream().map(this::forgetting))
        .flatMap(changes -> changes)
        .limit(Catalog.MOST_CHANGES)
        .toList();
  }

  /// Fails only if no segment is deleted, so that a locked object does not hold up the others.
  private void delete(List<RemoteSegment> segments, Completion<Done> then) {
    List<Change> deleted = new ArrayList<>();
    List<IOException> failures = new ArrayList<>();
    Runnable maybeEnd =
        () -> {
          if (segments.isEmpty()) {
            then.onDone(Done.DONE);
          } else if (failures.size() == segments.size()) {
            then.onFailed(failures.getFirst());
          } else if (deleted.size() + failures.size() == segments.size()) {
            catalog.write(partition, leaderEpoch, deleted, then);
          }
        };
    maybeEnd.run();
    for (RemoteSegment segment : segments) {
      Invariant.check(segment.isDiscarded(), "L2: the %s is deleted, but not discarded", segment);
      Completion<Done> outcome =
          host.control()
              .then(
                  _ -> {
                    deleted.add(forgetting(segment));
                    maybeEnd.run();
                  },
                  failure -> {
                    failures.add(failure);
                    maybeEnd.run();
                  });
      host.store()
          .delete(
              segment.metadata(),
              host.traffic()
                  .counted(TierTraffic.Call.DELETE, partition.topic(), segment.size(), outcome));
    }
  }

  private Change forgetting(RemoteSegment segment) {
    return Change.of(host, segment, DELETE_SEGMENT_FINISHED);
  }

  /// Rolls back an upload before its commit. Only the uploader has a plugin's custom metadata.
  void abort(RemoteLogSegmentMetadata upload, Completion<Done> then) {
    Invariant.check(
        !(catalog.segmentsOf(partition) instanceof PartitionSegments known
            && known.isLive(upload.remoteLogSegmentId().id())),
        "L2: a committed upload is aborted");
    host.store().delete(upload, then);
  }
}
