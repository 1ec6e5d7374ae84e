package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.SwitchOffsets.PartitionEnd;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.ledger.LedgerInvariants;
import io.millrace.linking.partition.LocalLog;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.NewCopy;
import io.millrace.linking.tail.SideTopicSaver;
import io.millrace.linking.tail.TailBounds;
import io.millrace.log.LogView;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.history.Comparison;
import io.millrace.log.history.Comparison.Diverged;
import io.millrace.log.history.Comparison.Evidence;
import io.millrace.log.history.Comparison.Reason;
import io.millrace.log.history.Comparison.Unknown;
import io.millrace.log.history.Decision.SaveThenTruncate;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.partition.Partition;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The repairs of a mirror whose log the source does not continue. Each has no effect on a log that
/// has changed since the comparer's position.
final class MirrorRepair {
  private static final Logger LOG = LoggerFactory.getLogger(MirrorRepair.class);

  private final LinkHost host;
  private final Link link;
  private final LedgerEntry entry;
  private final SideTopicSaver saver;
  private final LogComparer comparer;
  private final SourceLog source;
  private final LocalLog local;
  private final Partition partition;
  private final PartitionLink.Position log;

  MirrorRepair(LogComparer comparer, SideTopicSaver saver) {
    this.host = comparer.host();
    this.link = comparer.link();
    this.entry = host.ledger(link).last();
    this.saver = saver;
    this.comparer = comparer;
    this.source = comparer.source();
    this.local = comparer.local();
    this.partition = local.partition();
    this.log = local.position();
  }

  /// The source has another leader epoch at the log end: after a failover or an unclean election.
  CompletableFuture<?> toDivergence(EpochEnd sourceEnd) {
    return comparer
        .byEpochs(sourceEnd)
        .thenCompose(found -> source.startOffset().thenCompose(start -> truncate(found, start)));
  }

  private CompletableFuture<Void> truncate(Diverged byEpochs, long sourceStart) {
    long offset = batchStart(byEpochs.offset());
    // A log's first epoch seems to begin at its start offset.
    if (byEpochs.verifiedEnd() < byEpochs.offset()
        || (offset <= sourceStart && sourceStart > 0 && log.endsWithLocalWrites())) {
      return truncate(comparer.bySwitch(offset), Reason.TRIMMED, sourceStart, true);
    }
    return comparer
        .verifyBelow(offset, sourceStart)
        .thenCompose(verified -> {
          // In a log that was copied after its compaction, an epoch seems to begin after the gap.
          long recorded = verified < offset ? comparer.bySwitch(offset).offset() : offset;
          return truncate(
              new Diverged(recorded >= verified ? recorded : offset, verified, Evidence.EPOCHS),
              Reason.COMPACTED,
              sourceStart,
              false);
        });
  }

  /// The source has compacted the offsets from `verified` on, and a switch lies somewhere in that
  /// gap.
  CompletableFuture<?> toSwitchInGap(long verified, long sourceStart) {
    Diverged bySwitch = comparer.bySwitch(log.endOffset());
    return truncate(
        new Diverged(Math.max(verified, bySwitch.offset()), verified, Evidence.EPOCHS),
        Reason.COMPACTED,
        sourceStart,
        bySwitch.verifiedEnd() < bySwitch.offset());
  }

  /// @param found its offset is the log end if no record is known to differ
  /// @param reason why the records from its verified end on cannot be compared
  /// @param presumed whether those may have diverged even without a restore
  private CompletableFuture<Void> truncate(
      Diverged found, Reason reason, long sourceStart, boolean presumed) {
    long divergence = found.offset();
    Comparison comparison =
        divergence < log.endOffset() ? found : new Unknown(reason, found.verifiedEnd());
    if (!(comparer.decide(comparison, true) instanceof SaveThenTruncate decision)) {
      return completedFuture(null);
    }
    var outcomes = new SourceOutcomes(source, divergence, sourceStart);
    return recordDeletedTail(divergence)
        .thenCompose(_ -> outcomes.findAborted(() -> saver.openTransactions(local, divergence)))
        .thenCompose(aborted -> {
          long uncompacted =
              Math.max(sourceStart, firstAffectedByCompaction(divergence, aborted, outcomes));
          var tail =
              new TailBounds(
                  divergence, decision.saveFrom(), aborted, presumed, divergence < sourceStart);
          return saver.saveThen(
              local,
              decision,
              tail,
              receipt ->
                  firstUnread(divergence, outcomes)
                      .thenCompose(unread ->
                          cutAt(
                              Math.min(receipt.decision().saveFrom(), uncompacted),
                              unread,
                              divergence,
                              sourceStart)));
        });
  }

  /// A batch that spans the offset is removed whole, so it must be saved whole.
  private long batchStart(long offset) {
    try {
      return local.header(offset) instanceof ByteBuffer header
          ? Math.min(offset, BatchHeader.baseOffset(header, 0))
          : offset;
    } catch (KafkaStorageException e) {
      if (partition.unreadableRemoteRange(offset) == null) {
        throw e;
      }
      // The save reports it.
      return offset;
    }
  }

  /// The log end is out of range at the source, continuing there would skip its records, or the
  /// source has deleted all records that could be compared.
  ///
  /// @param groupsRewound whether an earlier truncation has located the divergence
  CompletableFuture<?> toSourceStart(boolean groupsRewound, boolean hasFetched) {
    return source
        .startOffset()
        .thenCompose(start -> {
          if (log.skipsRecordsFrom(start)) {
            return findDeletedTail()
                .thenCompose(
                    _ -> groupsRewound ? completedFuture(null) : saver.rewindGroups(local, start))
                .thenCompose(_ -> startRecopy(log.endOffset()))
                .thenCompose(_ -> cut(new CutPoint.LeaderEndsBelow(log.endOffset(), start)));
          }
          boolean unmatched = gaps().hasUnmatchedWrites(log);
          if (start < log.endOffset() || (start == log.endOffset() && !unmatched)) {
            throw new OffsetOutOfRangeException(
                "The mirror has records that the source does not know, and keeps them.");
          }
          Diverged bySwitch = comparer.bySwitch(log.endOffset());
          if (unmatched && bySwitch.verifiedEnd() < log.endOffset()) {
            return truncate(bySwitch, Reason.TRIMMED, start, true);
          }
          return recordGap(start, hasFetched)
              .thenCompose(_ -> cut(new CutPoint.LeaderStartsAbove(log.endOffset(), start)));
        });
  }

  /// Offsets that the source had deleted before this cluster first mirrored the topic are no gap.
  private CompletableFuture<?> recordGap(long sourceStart, boolean hasFetched) {
    boolean begins =
        !hasFetched
            && !gaps().hasStarted(partition.id().topicId())
            && (log.endOffset() == 0
                || (comparer.demotion() instanceof PartitionEnd demotion
                    && demotion.endOffset() instanceof Long end
                    && log.endOffset() <= end));
    return begins ? completedFuture(null) : addGap(log.endOffset(), sourceStart);
  }

  /// Without a recorded switch offset, the demotion could not report the records that this cluster
  /// had deleted from its tail.
  private CompletableFuture<?> findDeletedTail() {
    return gaps().isHealing(log.topic())
            && !(comparer.demotion() instanceof PartitionEnd it && it.sourceEndOffset() != null)
        ? source
            .endOfEpoch(log.topic().sinceLeaderEpoch() - 1, log.endOffset())
            .thenCompose(
                end -> end.isDefined() ? recordDeletedTail(end.endOffset()) : completedFuture(null))
        : completedFuture(null);
  }

  private CompletableFuture<?> recordDeletedTail(long divergence) {
    return gaps().isHealing(log.topic())
        ? addGap(divergence, log.startOffset())
        : completedFuture(null);
  }

  private CompletableFuture<?> addGap(long from, long to) {
    return host.update(link, gaps().add(partition.id(), from, to, host.nowMs()));
  }

  /// The source has copied the partition again, so this log may have keys that are deleted.
  CompletableFuture<?> followNewCopy() {
    long sourceMs = newCopy().sourceMs();
    CompletableFuture<?> emptied = log.isEmpty() ? completedFuture(null) : copyAgain();
    return emptied.thenCompose(_ ->
        partition.logEndOffset() == partition.logStartOffset()
            ? host.update(link, List.of(store(newCopy().followed(sourceMs))))
            : completedFuture(null));
  }

  private NewCopy newCopy() {
    return NewCopy.of(host.image(), partition.id());
  }

  private LinkUpdate store(NewCopy copy) {
    return copy.store(host.image(), partition.id());
  }

  /// Atomic, so that the new copy is not published before it is whole.
  private CompletableFuture<?> recordNewCopy() {
    return host.update(
        link,
        List.of(
            LinkUpdate.merge(
                List.of(
                    gaps().startRecopy(partition.id(), log.endOffset()),
                    store(newCopy().started(host.nowMs()))))));
  }

  CompletableFuture<?> copyAgain() {
    boolean unmatched = gaps().hasUnmatchedWrites(log);
    Supplier<CompletableFuture<Void>> empty =
        () ->
            recordNewCopy()
                .thenCompose(_ -> cutAt(log.startOffset(), log.endOffset(), log.endOffset(), 0));
    return (unmatched
            ? source
                .startOffset()
                .thenCompose(start -> comparer.verifyBelow(log.endOffset(), start))
            : completedFuture(log.endOffset()))
        .thenCompose(verified ->
            comparer.decide(new Unknown(Reason.COMPACTED, verified), unmatched)
                    instanceof SaveThenTruncate decision
                ? saver.saveThen(
                    local,
                    decision,
                    new TailBounds(log.endOffset(), verified, Map.of(), false, false),
                    _ -> empty.get())
                : empty.get())
        .thenRun(() ->
            LOG.warn(
                "{} is copied again, because this or an upstream link was interrupted for longer than delete.retention.ms",
                partition));
  }

  /// A transaction that was committed here and aborted at the source may have replaced older
  /// values, although its records are below the divergence. So a compacted log is truncated before
  /// them. Conversely, it may lack the records of a transaction that only a failover here aborted.
  private long firstAffectedByCompaction(
      long divergence, Map<Long, Long> aborted, SourceOutcomes outcomes) {
    if (!local.mayBeCompacted()) {
      return Long.MAX_VALUE;
    }
    if (endAfterCut(divergence) == divergence && mayUndoAbort(divergence, outcomes)) {
      return log.startOffset();
    }
    return aborted.isEmpty()
        ? Long.MAX_VALUE
        : Math.max(log.startOffset(), Collections.min(aborted.values()));
  }

  private boolean mayUndoAbort(long divergence, SourceOutcomes outcomes) {
    return !undoneAborts(divergence, outcomes).isEmpty();
  }

  /// Consumers have skipped the records of a transaction that only a failover here aborted.
  private CompletableFuture<Long> firstUnread(long divergence, SourceOutcomes outcomes) {
    Set<Long> producers;
    try {
      producers = undoneAborts(divergence, outcomes);
    } catch (KafkaStorageException _) {
      // The markers are unreadable, so any open transaction may have been aborted.
      return firstOpenOffset(divergence, it -> !outcomes.provesAbort(it));
    }
    return producers.isEmpty()
        ? completedFuture(divergence)
        : firstOpenOffset(divergence, producers::contains);
  }

  private CompletableFuture<Long> firstOpenOffset(long divergence, LongPredicate producers) {
    return saver
        .openTransactions(local, divergence)
        .thenApply(open ->
            open.entrySet().stream()
                .filter(it -> producers.test(it.getKey()))
                .map(Map.Entry::getValue)
                .reduce(divergence, Math::min));
  }

  /// The producers whose transactions a failover here has ended, and the source may have committed.
  /// A failover ends the open transactions before any other write in its leader epoch.
  private Set<Long> undoneAborts(long divergence, SourceOutcomes outcomes) {
    Set<Long> producers = new TreeSet<>();
    int commonEpoch = local.epochAt(divergence - 1);
    long offset = divergence;
    while (local.header(offset) instanceof ByteBuffer header
        && BatchHeader.isControl(header, 0)
        && BatchHeader.leaderEpoch(header, 0) > commonEpoch) {
      if (!outcomes.provesAbort(BatchHeader.producerId(header, 0))) {
        producers.add(BatchHeader.producerId(header, 0));
      }
      offset = BatchHeader.lastOffset(header, 0) + 1;
    }
    return producers;
  }

  /// A compacted log that is truncated below its active segment is copied again.
  private long endAfterCut(long offset) {
    return local.mayBeCompacted() && offset < local.inspect(LogView::activeSegmentBaseOffset)
        ? Math.min(offset, log.startOffset())
        : offset;
  }

  /// Groups are rewound no further than the source's log start, because a lower offset is out of
  /// range. A failover must know that the log may lack valid records, until they are copied again.
  ///
  /// @param unread groups are rewound at least to this offset
  /// @param validEnd the end of the records that the source may have too
  private CompletableFuture<Void> cutAt(long offset, long unread, long validEnd, long sourceStart) {
    long kept = Math.max(endAfterCut(offset), sourceStart);
    return saver.rewindGroupsThen(
        local,
        Math.clamp(unread, sourceStart, kept),
        () -> {
          CompletableFuture<?> recorded =
              (local.mayLeaveOnlyRemote(offset) ? sourceStart : kept) < validEnd
                  ? startRecopy(validEnd)
                  : completedFuture(null);
          return recorded.thenCompose(
              _ -> cut(new CutPoint.LeaderEndsBelow(log.endOffset(), offset)));
        });
  }

  private CompletableFuture<?> startRecopy(long reached) {
    return host.update(link, List.of(gaps().startRecopy(partition.id(), reached)));
  }

  CompletableFuture<Void> cut(CutPoint point) {
    link.requireCurrent(host.image());
    LedgerInvariants.checkTruncation(entry, log.topic(), source.metadata().identity());
    return saver.cut(local, point);
  }

  private Gaps gaps() {
    return new Gaps(host.image(), link);
  }
}
