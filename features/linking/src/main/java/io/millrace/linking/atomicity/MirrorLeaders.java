package io.millrace.linking.atomicity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.linking.cut.PartitionCut;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.LedgerInvariants;
import io.millrace.linking.partition.LocalLog;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.tail.SideTopicSaver;
import io.millrace.linking.tail.TailBounds;
import io.millrace.log.history.Comparison.Diverged;
import io.millrace.log.history.Decision.SaveThenTruncate;
import io.millrace.log.history.Facts;
import io.millrace.log.history.Policy;
import io.millrace.log.history.Role;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.partition.Partition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The operations that a link's coordinator calls on the leaders of mirror partitions.
public final class MirrorLeaders {
  private static final Logger LOG = LoggerFactory.getLogger(MirrorLeaders.class);
  private static final int MAX_BATCHES = 20_000;

  /// As the offset of a scan: returns the last stable offset, and no batches.
  static final long START = -1;

  public record ScanPosition(TopicPartition partition, long offset) {}

  public record ScanRequest(List<ScanPosition> positions) {}

  /// @param lostRecords whether the log ends below the cut, as after an unclean election
  public record Truncated(TopicPartition partition, boolean lostRecords) {}

  /// Scans below the high watermark. Omits partitions without progress.
  public static final Operation<ScanRequest, List<TransactionScan>> SCAN =
      Operation.internal("links/broker/scan", ScanRequest.class, new TypeReference<>() {});

  /// Starts to truncate to the final cut. Returns the partitions whose in-sync replicas all end
  /// there.
  public static final Operation<LinkName, List<Truncated>> TRUNCATE =
      Operation.internal("links/broker/truncate", LinkName.class, new TypeReference<>() {});

  private final LinkHost host;
  private final SideTopicSaver tails;
  private final Set<TopicPartition> truncating = new HashSet<>();

  public MirrorLeaders(LinkHost host, SideTopicSaver tails) {
    this.host = host;
    this.tails = tails;
  }

  public CompletableFuture<List<TransactionScan>> scan(ScanRequest request) {
    return host.onWorker(() -> {
      List<TransactionScan> scans = new ArrayList<>();
      int batches = 0;
      for (ScanPosition from : request.positions()) {
        if (batches < MAX_BATCHES
            && hosted(from.partition) instanceof Partition partition
            && new PartitionLink(partition).position() instanceof PartitionLink.Position log
            && from.offset < log.highWatermark()) {
          scans.add(
              from.offset == START
                  ? new TransactionScan(from.partition, List.of(), partition.lastStableOffset())
                  : TransactionScan.read(partition, log, from.offset, log.highWatermark()));
          batches += scans.getLast().batches().size();
        }
      }
      return scans;
    });
  }

  public CompletableFuture<List<Truncated>> truncate(LinkName request) {
    return Requests.forAll(
            Link.require(host.image(), request.name()).partitions(host.image()),
            id -> truncate(id.topicPartition()))
        .thenApply(results -> results.stream().flatMap(Optional::stream).toList());
  }

  private CompletableFuture<Optional<Truncated>> truncate(TopicPartition id) {
    if (truncating.contains(id)
        || !(hosted(id) instanceof Partition partition)
        || !(new PartitionLink(partition).finalCut() instanceof PartitionCut cut)
        || !(new PartitionLink(partition).position() instanceof PartitionLink.Position log)) {
      return completedFuture(Optional.empty());
    }
    boolean lostRecords = log.endOffset() < cut.offset();
    return (lostRecords
            ? tails.rewindGroups(new LocalLog(partition, log), log.endOffset())
            : completedFuture(null))
        .thenCompose(_ -> host.onWorker(() -> findTarget(partition, log, cut)))
        .thenApply(target -> {
          if (target.divergence() >= log.endOffset()) {
            return new PartitionLink(partition).isReplicated(log);
          }
          LedgerInvariants.checkCut(log.topic(), cut, target.divergence());
          if (truncating.add(id)) {
            saveAndCut(new LocalLog(partition, log), target)
                .whenComplete((_, failure) -> {
                  truncating.remove(id);
                  if (failure != null) {
                    LOG.warn("The truncation of {} is postponed: {}", id, Requests.reason(failure));
                  }
                });
          }
          return false;
        })
        .exceptionally(failure -> {
          LOG.warn("Cannot find the closed cut in {}: {}", id, Requests.reason(failure));
          return false;
        })
        .thenApply(done -> done ? Optional.of(new Truncated(id, lostRecords)) : Optional.empty());
  }

  private CompletableFuture<Void> saveAndCut(LocalLog local, TailBounds tail) {
    long offset = tail.divergence();
    long end = local.position().endOffset();
    Facts facts = Facts.ofCommitted(local.position().startOffset(), end);
    return Policy.decide(Role.MIRROR, Diverged.byEpochs(offset), facts)
            instanceof SaveThenTruncate decision
        ? tails.saveThen(
            local,
            decision,
            tail,
            _ ->
                tails.rewindGroupsThen(
                    local,
                    offset,
                    () -> tails.cut(local, new CutPoint.LeaderEndsBelow(end, offset))))
        : completedFuture(null);
  }

  /// The transactions that are open at the target are aborted, unless the cut commits them.
  private static TailBounds findTarget(
      Partition partition, PartitionLink.Position log, PartitionCut cut) {
    Map<Long, Long> open = new TreeMap<>();
    long offset = cut.resumeOffset();
    while (offset < log.endOffset()) {
      TransactionScan scan = TransactionScan.read(partition, log, offset, log.endOffset());
      for (TransactionScan.ScannedBatch batch : scan.batches()) {
        if (batch.kind() == TransactionScan.BatchKind.COMMIT && batch.offset() >= cut.offset()) {
          cut.committing().forEach(open::remove);
          return TailBounds.exact(batch.offset(), open);
        }
        switch (batch.kind()) {
          case DATA -> open.putIfAbsent(batch.producerId(), batch.offset());
          case COMMIT, ABORT -> open.remove(batch.producerId());
          case GAP -> {}
        }
      }
      if (scan.nextOffset() == offset) {
        throw Errors.OFFSET_NOT_AVAILABLE.exception();
      }
      offset = scan.nextOffset();
    }
    return TailBounds.exact(log.endOffset(), Map.of());
  }

  private @Nullable Partition hosted(TopicPartition id) {
    return host.broker().partitions().table().partition(id);
  }
}
