package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LedgerEntry;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.ledger.LedgerInvariants;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.tail.TailSaver;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.partition.Partition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The repairs of a mirror whose log the source does not continue. Each has no effect on a log that
/// has changed since `log`.
record Truncation(
    LinkHost host,
    Link link,
    LedgerEntry entry,
    RemoteMetadata source,
    TailSaver tails,
    Partition partition,
    PartitionLink.Position log) {
  private static final Logger LOG = LoggerFactory.getLogger(Truncation.class);

  /// If this log lacks the source's epoch, the divergence may lie in an earlier one. It is located
  /// before the tail is saved, because the first truncation can empty a compacted or tiered log.
  /// That cannot be predicted here: segments may leave the disk during the save.
  ///
  /// @param waived whether the operator accepts that an unreadable batch is not compared
  CompletableFuture<Void> toDivergence(EpochEnd sourceEnd, boolean waived) {
    long offset = partition.rewrites().divergence(sourceEnd);
    int epoch = epochAt(offset - 1);
    if (epoch < 0 || epoch >= sourceEnd.epoch()) {
      return saveAndCut(offset, waived);
    }
    var request = batchRequest(offset);
    request.topics().getFirst().partitions().getFirst().setLastFetchedEpoch(epoch);
    return host.remote(link)
        .send(source.leader(partition.id()), Requests.byTopicId(request))
        .thenCompose(response -> {
          try {
            var earlier = Requests.fetched(response, "locate the divergence").divergingEpoch();
            return earlier.epoch() < 0
                ? saveAndCut(offset, waived)
                : toDivergence(new EpochEnd(earlier.epoch(), earlier.endOffset()), waived);
          } catch (OffsetOutOfRangeException _) {
            // The source has deleted the records that would show it.
            return saveAndCut(log.startOffset(), waived);
          }
        });
  }

  /// The source has other records from this offset on: after a failover or an unclean election.
  private CompletableFuture<Void> saveAndCut(long divergence, boolean waived) {
    long offset = batchStart(divergence);
    return sourceStart()
        .thenCompose(start -> {
          if (offset <= start && start > 0 && endsWithLocalWrites()) {
            // The source has deleted the records that would show where the logs diverged.
            return discardLog(start);
          }
          long markersFrom = Math.max(offset, start);
          var outcomes = new SourceOutcomes(host.remote(link), source, partition.id(), markersFrom);
          return verifyBelow(offset, start, waived)
              .thenCompose(verified ->
                  outcomes
                      .findAborted(() -> tails.openTransactions(partition, log, markersFrom))
                      .thenCompose(aborted -> {
                        long end =
                            Math.min(
                                verified,
                                Math.max(
                                    start, firstAffectedByCompaction(offset, aborted, outcomes)));
                        return tails
                            .save(partition, log, offset, verified, aborted)
                            .thenCompose(_ ->
                                tails.rewindGroups(
                                    partition, log, Math.max(endAfterCut(end), start)))
                            .thenCompose(_ -> recordRecopy(endAfterCut(end), offset))
                            .thenCompose(_ -> cutAt(end));
                      }));
        });
  }

  /// A batch that spans the offset is removed whole, so it must be saved whole.
  private long batchStart(long offset) {
    try {
      return BatchIdentity.read(partition, offset) instanceof BatchIdentity batch
          ? Math.min(offset, batch.baseOffset())
          : offset;
    } catch (KafkaStorageException e) {
      if (partition.unreadableRemoteRange(offset) == null) {
        throw e;
      }
      // The save reports it.
      return offset;
    }
  }

  /// Such a truncation empties the log, so [LastBatchCheck] has no batch to compare afterwards. But
  /// the new copy reuses the remote segments whose leader epochs match.
  private boolean mayLeaveOnlyRemote(long offset) {
    AtomicBoolean remote = new AtomicBoolean();
    partition.query(
        log.leaderEpoch(), (stored, _) -> remote.set(offset <= stored.localStartOffset()));
    return offset > log.startOffset() && (log.config().tier().copies() || remote.get());
  }

  private FetchRequestData batchRequest(long offset) {
    return Requests.oneBatch(
        partition.id().topicId(),
        partition.id().partition(),
        offset,
        IsolationLevel.READ_UNCOMMITTED);
  }

  /// The offset from which the log must be saved, if the leader epochs match below this one.
  private CompletableFuture<Long> verifyBelow(long offset, long sourceStart, boolean waived) {
    var comparison = new SourceComparison(host, host.remote(link), source, partition, waived);
    CompletableFuture<?> compared =
        offset > sourceStart && mayLeaveOnlyRemote(offset)
            ? comparison.compareBatch(offset - 1)
            : completedFuture(null);
    return compared.thenCompose(_ ->
        new PartitionLink(partition).mayBeCompacted()
            ? comparison.commonEnd(Math.max(sourceStart, log.startOffset()), offset)
            : completedFuture(offset));
  }

  /// The log end is out of range at the source, or continuing there would skip its records.
  ///
  /// @param groupsRewound whether an earlier truncation has located the divergence
  CompletableFuture<?> toSourceStart(boolean groupsRewound, boolean hasFetched) {
    return sourceStart()
        .thenCompose(start -> {
          if (log.skipsRecordsFrom(start)) {
            return groupsRewound
                ? cutAt(start)
                : tails.rewindGroups(partition, log, start).thenCompose(_ -> cutAt(start));
          }
          if (start <= log.endOffset()) {
            throw new OffsetOutOfRangeException(
                "The mirror has records that the source does not know, and keeps them.");
          }
          if (hasUnmatchedWrites()) {
            return discardLog(start);
          }
          return recordGap(start, hasFetched)
              .thenCompose(_ -> cut(new CutPoint.LeaderStartsAbove(log.endOffset(), start)));
        });
  }

  /// Offsets that the source had deleted before the link first saw the topic are no gap.
  private CompletableFuture<?> recordGap(long sourceStart, boolean hasFetched) {
    var gaps = new Gaps(host.image(), link);
    if (log.endOffset() == 0 && !hasFetched && !gaps.hasStarted(partition.id().topicId())) {
      return completedFuture(null);
    }
    LOG.warn(
        "{}: the source deleted offsets {} to {} before they were mirrored",
        partition,
        log.endOffset(),
        sourceStart - 1);
    return host.update(
        link, List.of(gaps.add(partition.id(), log.endOffset(), sourceStart, host.nowMs())));
  }

  /// A failover must know that the log is about to lose valid records, until they are copied again.
  private CompletableFuture<?> recordRecopy(long from, long to) {
    return from < to
        ? host.update(link, List.of(new Gaps(host.image(), link).startRecopy(partition.id(), to)))
        : completedFuture(null);
  }

  /// Groups are rewound only to the source's log start, because a lower offset is out of range.
  private CompletableFuture<Void> discardLog(long sourceStart) {
    return tails
        .save(partition, log, log.startOffset(), Map.of())
        .thenCompose(_ -> tails.rewindGroups(partition, log, sourceStart))
        .thenCompose(_ -> cutAt(log.startOffset()));
  }

  CompletableFuture<?> copyAgain(boolean waived) {
    return saveUnverifiedWrites(waived)
        .thenCompose(_ -> tails.rewindGroups(partition, log, log.startOffset()))
        .thenCompose(_ -> recordRecopy(log.startOffset(), log.endOffset()))
        .thenCompose(_ -> cutAt(log.startOffset()))
        .thenRun(() ->
            LOG.warn(
                "{} is copied again, because mirroring was interrupted for longer than delete.retention.ms",
                partition));
  }

  private CompletableFuture<?> saveUnverifiedWrites(boolean waived) {
    return hasUnmatchedWrites()
        ? sourceStart()
            .thenCompose(start -> verifyBelow(log.endOffset(), start, waived))
            .thenCompose(
                verified -> tails.save(partition, log, log.endOffset(), verified, Map.of()))
        : completedFuture(null);
  }

  /// A transaction that was committed here and aborted at the source may have replaced older
  /// values, although its records are below the divergence. So a compacted log is truncated before
  /// them. Conversely, it may lack the records of a transaction that only a failover here aborted.
  private long firstAffectedByCompaction(
      long divergence, Map<Long, Long> aborted, SourceOutcomes outcomes) {
    if (!new PartitionLink(partition).mayBeCompacted()) {
      return Long.MAX_VALUE;
    }
    if (endAfterCut(divergence) == divergence && mayUndoAbort(divergence, outcomes)) {
      return log.startOffset();
    }
    return aborted.isEmpty()
        ? Long.MAX_VALUE
        : Math.max(log.startOffset(), Collections.min(aborted.values()));
  }

  /// A failover ends the open transactions before any other write in its leader epoch.
  private boolean mayUndoAbort(long divergence, SourceOutcomes outcomes) {
    int commonEpoch = epochAt(divergence - 1);
    long offset = divergence;
    while (BatchIdentity.read(partition, offset) instanceof BatchIdentity batch
        && batch.control()
        && batch.leaderEpoch() > commonEpoch) {
      if (!outcomes.provesAbort(batch.producerId())) {
        return true;
      }
      offset = batch.lastOffset() + 1;
    }
    return false;
  }

  private int epochAt(long offset) {
    AtomicInteger epoch = new AtomicInteger(-1);
    partition.query(
        log.leaderEpoch(), (stored, _) -> epoch.set(stored.epochs().epochForOffset(offset)));
    return epoch.get();
  }

  /// A compacted log that is truncated below its active segment is copied again.
  private long endAfterCut(long offset) {
    AtomicBoolean sealed = new AtomicBoolean();
    partition.query(
        log.leaderEpoch(), (stored, _) -> sealed.set(offset < stored.activeSegmentBaseOffset()));
    return new PartitionLink(partition).mayBeCompacted() && sealed.get()
        ? Math.min(offset, log.startOffset())
        : offset;
  }

  private CompletableFuture<Void> cutAt(long offset) {
    return cut(new CutPoint.LeaderEndsBelow(log.endOffset(), offset));
  }

  CompletableFuture<Void> cut(CutPoint point) {
    link.requireCurrent(host.image());
    LedgerInvariants.checkTruncation(entry, log.topic(), source.identity());
    return tails.cut(partition, log, point);
  }

  private boolean hasUnmatchedWrites() {
    return endsWithLocalWrites() && !new Gaps(host.image(), link).hasMatchedSource(log.topic());
  }

  private boolean endsWithLocalWrites() {
    return !log.isEmpty()
        && log.topic().isFormerPrimary()
        && log.lastEpoch() < log.topic().sinceLeaderEpoch();
  }

  private CompletableFuture<Long> sourceStart() {
    return host.remote(link)
        .listOffsets(
            source,
            List.of(partition.id()),
            ListOffsetsRequest.EARLIEST_TIMESTAMP,
            IsolationLevel.READ_UNCOMMITTED)
        .thenApply(offsets -> offsets.values().iterator().next());
  }
}
