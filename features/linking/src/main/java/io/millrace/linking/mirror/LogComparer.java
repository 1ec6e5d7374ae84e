package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.SwitchOffsets.PartitionEnd;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.partition.LocalLog;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.state.Link;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.history.Comparison;
import io.millrace.log.history.Comparison.Diverged;
import io.millrace.log.history.Comparison.Evidence;
import io.millrace.log.history.Comparison.NeedBatches;
import io.millrace.log.history.Comparison.NeedEpochEnd;
import io.millrace.log.history.Comparison.Reason;
import io.millrace.log.history.Comparison.Side;
import io.millrace.log.history.Comparison.Unknown;
import io.millrace.log.history.Decision;
import io.millrace.log.history.Decision.Keep;
import io.millrace.log.history.Extent;
import io.millrace.log.history.Facts;
import io.millrace.log.history.Histories;
import io.millrace.log.history.Policy;
import io.millrace.log.history.Role;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a mirror's log and its source's, as far as a comparison by [Histories] needs them.
///
/// @param waived whether the operator accepts that an unreadable batch is not compared
record LogComparer(LinkHost host, Link link, LocalLog local, SourceLog source, boolean waived) {
  private static final Logger LOG = LoggerFactory.getLogger(LogComparer.class);
  private static final int READ_BYTES = 256 << 10;
  private static final int DOWNLOAD_POLLS = 20;
  private static final int POLL_MS = 100;

  Decision decide(Comparison comparison, boolean failedOver) {
    PartitionLink.Position log = local.position();
    return Policy.decide(
        Role.MIRROR,
        comparison,
        Facts.ofCommitted(log.startOffset(), log.endOffset())
            .withAcceptedRisks(failedOver, waived));
  }

  /// Locates the divergence that the source has reported. If this log lacks the source's epoch, it
  /// may lie in an earlier one. Nothing is verified if the source has deleted that epoch's records.
  CompletableFuture<Diverged> byEpochs(EpochEnd sourceEnd) {
    Comparison result = compareEpochs(sourceEnd);
    if (result instanceof NeedEpochEnd need) {
      return source
          .endOfEpoch(need.epoch(), need.offset())
          .thenCompose(
              end -> end.isDefined() ? byEpochs(end) : completedFuture(unverified(need.offset())));
    }
    return completedFuture(Diverged.byEpochs(commonEnd(result)));
  }

  /// Compares a former primary's log with the log that its successor had at the switch. That needs
  /// none of the source's records.
  ///
  /// @param limit the logs are known to differ from here on
  /// @return the offset is the log end if no record is known to differ
  Diverged bySwitch(long limit) {
    if (!new Gaps(host.image(), link).hasUnmatchedWrites(local.position())
        || !(demotion() instanceof PartitionEnd recorded)
        || !(recorded.sourceEndOffset() instanceof Long offset)) {
      return unverified(limit);
    }
    if (!(recorded.lastLeaderEpoch() instanceof Integer epoch)) {
      return unverified(Math.min(offset, limit));
    }
    Comparison result = compareEpochs(new EpochEnd(epoch, offset));
    long end = commonEnd(result);
    return result instanceof NeedEpochEnd || end > limit
        ? unverified(Math.min(end, limit))
        : Diverged.byEpochs(end);
  }

  @Nullable PartitionEnd demotion() {
    return host.ledger(link).demotion(local.partition().topicPartition());
  }

  private Comparison compareEpochs(EpochEnd sourceEnd) {
    return local.inspect(
        log -> Histories.compareEpochs(log.epochs(), local.position().endOffset(), sourceEnd));
  }

  private long commonEnd(Comparison byEpochs) {
    if (byEpochs instanceof NeedEpochEnd need) {
      return need.offset();
    }
    return byEpochs instanceof Diverged it ? it.offset() : local.position().endOffset();
  }

  private static Diverged unverified(long offset) {
    return new Diverged(offset, 0, Evidence.EPOCHS);
  }

  /// The offset below which the records are known to be the source's. The leader epochs must match
  /// below the limit, so other records show that a restored cluster has reused one. That fails.
  CompletableFuture<Long> verifyBelow(long limit, long sourceStart) {
    boolean compacted = local.mayBeCompacted();
    // If no batch stays on disk, [Verification] has none to compare after the truncation.
    if (!compacted && !local.mayLeaveOnlyRemote(limit)) {
      return completedFuture(limit);
    }
    long from = Math.max(sourceStart, compacted ? local.position().startOffset() : limit - 1);
    var range = new Extent(Math.min(from, limit), limit);
    return search(Histories.compareRecords(range, range), Side.LOCAL)
        .thenApply(result ->
            result instanceof Unknown it && it.reason() == Reason.COMPACTED && compacted
                ? it.verifiedEnd()
                : limit);
  }

  /// For a compacted log whose leader epochs match the source's: the first offset that may have
  /// diverged nevertheless, or else the log end. A source that was copied after its compaction
  /// reports that an epoch lasts until the next remaining batch.
  ///
  /// @param precedesSwitch whether that batch was written after a switch
  CompletableFuture<Long> findSwitchInGap(long sourceStart, boolean precedesSwitch) {
    long end = local.position().endOffset();
    return verifyBelow(end, sourceStart)
        .thenApply(verified ->
            precedesSwitch && verified < end && bySwitch(end).verifiedEnd() < end ? verified : end);
  }

  /// @param lastRead the side that an unreadable batch is attributed to
  private CompletableFuture<Comparison> search(Comparison state, Side lastRead) {
    Decision decision = decide(state, false);
    if (decision == Keep.READ && state instanceof NeedBatches need) {
      return read(need, DOWNLOAD_POLLS)
          .handle((records, failure) ->
              failure == null ? need.onRead(records) : new Unknown(Reason.UNREADABLE, 0))
          .thenCompose(next -> search(next, need.side()));
    }
    if (state instanceof Unknown it && it.reason() == Reason.UNREADABLE) {
      if (decision == Keep.WAIT) {
        throw new KafkaStorageException(Verification.unreadable(lastRead == Side.OTHER));
      }
      LOG.warn("{} continues without comparing its records with the source's", local.partition());
    } else if (decision == Keep.WAIT || state instanceof Diverged) {
      throw new InvalidRequestException(Verification.CONFLICT);
    }
    return completedFuture(state);
  }

  /// Polls while a remote segment is being downloaded.
  private CompletableFuture<Records> read(NeedBatches need, int polls) {
    return (need.side() == Side.LOCAL ? readLocal(need.offset()) : readSource(need.offset()))
        .thenCompose(found ->
            found.isPresent() || polls == 0
                ? completedFuture(found.orElseThrow())
                : completedFuture(need)
                    .thenComposeAsync(
                        _ -> read(need, polls - 1), step -> host.after(POLL_MS, step)));
  }

  private CompletableFuture<Optional<Records>> readLocal(long offset) {
    return host.onWorker(() -> Optional.ofNullable(local.records(offset, READ_BYTES)));
  }

  private CompletableFuture<Optional<Records>> readSource(long offset) {
    return source
        .fetch(offset, READ_BYTES, IsolationLevel.READ_UNCOMMITTED)
        .thenApply(fetched ->
            Optional.of(FetchResponse.recordsOrFail(fetched))
                .filter(records -> records.batchIterator().hasNext()));
  }
}
