package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.atomicity.CutStore;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.partition.LocalLog;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.NewCopy;
import io.millrace.linking.sync.CaughtUpTimes;
import io.millrace.log.StartReason;
import io.millrace.log.history.EpochJumps;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.EpochRaise;
import io.millrace.runtime.Backoff;
import io.millrace.runtime.EventLoop;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// A share of a link's partitions on one connection loop. Each partition is in a fetcher, or waits
/// for a retry, or is with the loop `links` for a truncation or a new leader epoch.
final class MirrorShard {
  private static final Backoff BACKOFF = new Backoff(50, 800);

  /// A change of leader at the source causes fewer failures, and is not reported.
  private static final int REPORTED_FAILURES = 5;

  private final LinkHost host;
  private final LinkMirror mirror;
  private final EventLoop loop;
  private final Map<Node, MirrorFetcher> fetchers = new LinkedHashMap<>();
  private final Set<MirrorPartition> waiting = new LinkedHashSet<>();
  private Set<MirrorPartition> assigned = new LinkedHashSet<>();
  private final Set<MirrorPartition> unsettled = new LinkedHashSet<>();
  private boolean settling;
  private @Nullable RemoteMetadata source;
  private long sweepNanos = Long.MAX_VALUE;

  MirrorShard(LinkHost host, LinkMirror mirror, EventLoop loop) {
    this.host = host;
    this.mirror = mirror;
    this.loop = loop;
  }

  EventLoop loop() {
    return loop;
  }

  long nanos() {
    return host.nanos();
  }

  /// The time since the link was created, resumed or switched.
  long stateAgeMs() {
    return host.nowMs() - mirror.link().stateSinceMs();
  }

  /// An upper bound of the time since the partition was complete.
  long sinceCaughtUpMs(MirrorPartition partition) {
    return host.nowMs() - CaughtUpTimes.storedMs(host.image(), partition.key.topicId());
  }

  boolean hasUnmatchedWrites(MirrorPartition partition) {
    return partition.link.position() instanceof PartitionLink.Position log
        && new Gaps(host.image(), mirror.link()).hasUnmatchedWrites(log);
  }

  void onBytes(int bytes) {
    mirror.onBytes(bytes);
  }

  /// Also called periodically, to follow the source's log start.
  void assign(Set<MirrorPartition> next, @Nullable RemoteMetadata metadata) {
    source = metadata;
    for (MirrorPartition partition : assigned) {
      if (!next.contains(partition)) {
        detach(partition);
        partition.onInterrupted();
        if (mirror.link().state() != LinkState.PAUSED) {
          partition.error = null;
        }
      }
    }
    for (MirrorPartition partition : next) {
      if (!assigned.contains(partition)) {
        if (partition.verification.isReported() && wasResumedAcceptingUnknown()) {
          partition.verification.waive();
        }
        partition.error = null;
      }
      if (!assigned.contains(partition) || (partition.fetcher != null && isOutdated(partition))) {
        delay(partition, 0);
      } else if (partition.fetcher != null
          && mirror.link().state() == LinkState.MIRRORING
          && NewCopy.of(host.image(), partition.partition.id()).isDue()) {
        repair(partition, MirrorRepair::followNewCopy);
      } else if (partition.fetcher != null
          && partition.sourceStart > partition.partition.logStartOffset()) {
        partition
            .partition
            .deletions()
            .raiseLogStart(
                Math.min(partition.sourceStart, partition.link.firstOffsetBeyondCut()),
                StartReason.REPLICATED);
      }
    }
    assigned = next;
    maybeSettle();
    if (waiting.isEmpty()) {
      List.copyOf(fetchers.values()).stream()
          .filter(MirrorFetcher::isEmpty)
          .forEach(MirrorFetcher::close);
    }
  }

  private boolean wasResumedAcceptingUnknown() {
    LedgerEntry last = host.ledger(mirror.link()).last();
    return last.cause() == LedgerEntry.Cause.RESUME && last.accepts(Risk.Kind.UNKNOWN);
  }

  private boolean isOutdated(MirrorPartition partition) {
    return partition.leaderEpoch != partition.partition.leaderEpoch()
        || (atSource(partition) instanceof MetadataResponsePartition known
            && known.leaderEpoch() > partition.sourceEpoch);
  }

  private @Nullable MetadataResponsePartition atSource(MirrorPartition partition) {
    return source == null ? null : source.partition(partition.key.topicId(), partition.key.index());
  }

  private void route(MirrorPartition partition) {
    RemoteMetadata metadata = source;
    MetadataResponsePartition remote = atSource(partition);
    if (!(partition.link.position() instanceof PartitionLink.Position position)) {
      delay(partition, BACKOFF.delayNanos(0));
    } else if (metadata == null) {
      retry(partition, mirror.metadataError());
    } else if (remote == null && metadata.topics().containsKey(partition.key.topicId())) {
      retry(
          partition,
          "The source topic has fewer partitions than its mirror. Add them at the source.");
    } else if (remote == null
        || !(metadata.brokers().get(remote.leaderId()) instanceof Node leader)) {
      retry(partition, "The source has no leader for the partition.");
    } else if (remote.leaderEpoch() > position.leaderEpoch()) {
      raiseEpoch(partition, remote.leaderEpoch() + EpochJumps.MIRROR_MARGIN);
    } else if (position.isEmpty()
        && partition.link.mayBeCompacted()
        && !partition.link.isReplicated(position)) {
      // A follower that has not seen the empty log would keep its old copy.
      delay(partition, BACKOFF.delayNanos(0));
    } else {
      partition.leaderEpoch = position.leaderEpoch();
      partition.sourceEpoch = remote.leaderEpoch();
      if (partition.settledEpoch != partition.sourceEpoch) {
        unsettled.add(partition);
      }
      partition.hadRecords |= !position.isEmpty();
      partition.verification.maybeStart(position);
      fetchers
          .computeIfAbsent(leader, _ -> new MirrorFetcher(this, leader, metadata))
          .add(partition);
    }
  }

  private void raiseEpoch(MirrorPartition partition, int leaderEpoch) {
    handOver(
        partition,
        () ->
            host.update(
                LinkUpdate.of(
                    new EpochRaise(
                        partition.partition.id().topic(), partition.key.index(), leaderEpoch))));
  }

  /// Stops fetching until the log has been truncated.
  void repair(MirrorPartition partition, Function<MirrorRepair, CompletableFuture<?>> action) {
    if (source instanceof RemoteMetadata metadata
        && partition.link.position() instanceof PartitionLink.Position position
        && position.leaderEpoch() == partition.leaderEpoch) {
      boolean waived = partition.verification.isWaived();
      partition.onMismatch();
      handOver(
          partition,
          () ->
              CutStore.invalidate(host, mirror.link(), partition.partition.topicPartition())
                  .thenCompose(_ ->
                      action.apply(
                          mirror.repair(
                              new LocalLog(partition.partition, position), metadata, waived))));
    } else {
      delay(partition, 0);
    }
  }

  /// Compares the last record that both logs still have. The leader epochs must match already.
  void compareRecords(MirrorPartition partition, long sourceStart) {
    if (!(source instanceof RemoteMetadata metadata)
        || !(partition.link.position() instanceof PartitionLink.Position log)) {
      delay(partition, 0);
      return;
    }
    var local = new LocalLog(partition.partition, log);
    boolean waived = partition.verification.isWaived();
    boolean precedesSwitch = partition.verification.precedesSwitch;
    // A failure requires the whole check again.
    partition.verification.inconclusive = false;
    partition.verified = false;
    handOver(
        partition,
        () -> mirror.comparer(local, metadata, waived).findSwitchInGap(sourceStart, precedesSwitch),
        verified -> {
          if (verified < log.endOffset()) {
            partition.onMismatch();
            repair(partition, repair -> repair.toSwitchInGap(verified, sourceStart));
          } else {
            delay(partition, 0);
          }
        });
  }

  private void handOver(MirrorPartition partition, Supplier<CompletableFuture<?>> work) {
    handOver(partition, () -> work.get().thenApply(_ -> partition), _ -> delay(partition, 0));
  }

  private <T> void handOver(
      MirrorPartition partition, Supplier<CompletableFuture<T>> work, Consumer<T> then) {
    detach(partition);
    completedFuture(partition)
        .thenComposeAsync(_ -> work.get(), host.loop())
        .whenCompleteAsync(
            (result, failure) -> {
              if (assigned.contains(partition) && failure == null) {
                then.accept(result);
              } else if (assigned.contains(partition)) {
                retry(partition, Requests.reason(failure));
              }
            },
            loop);
  }

  void retry(MirrorPartition partition, String error) {
    backOff(partition);
    partition.onInterrupted();
    if (partition.failures >= REPORTED_FAILURES) {
      partition.error = error;
    }
    mirror.requestMetadata();
  }

  void backOff(MirrorPartition partition) {
    delay(partition, BACKOFF.delayNanos(partition.failures++));
  }

  void delay(MirrorPartition partition, long delayNanos) {
    detach(partition);
    waiting.add(partition);
    partition.retryNanos = nanos() + delayNanos;
    scheduleSweep(partition.retryNanos);
  }

  private void scheduleSweep(long dueNanos) {
    if (dueNanos < sweepNanos) {
      sweepNanos = dueNanos;
      loop.schedule(
          Math.max(0, dueNanos - nanos()),
          () -> {
            if (sweepNanos == dueNanos) {
              sweep();
            }
          });
    }
  }

  private void sweep() {
    sweepNanos = Long.MAX_VALUE;
    for (MirrorPartition partition : List.copyOf(waiting)) {
      if (partition.retryNanos <= nanos()) {
        waiting.remove(partition);
        route(partition);
      } else {
        scheduleSweep(partition.retryNanos);
      }
    }
    List.copyOf(fetchers.values()).forEach(MirrorFetcher::fetch);
    maybeSettle();
  }

  /// A new leader refuses ListOffsets until its high watermark has reached its own epoch.
  private void maybeSettle() {
    if (settling || unsettled.isEmpty() || !(source instanceof RemoteMetadata metadata)) {
      return;
    }
    settling = true;
    Map<MirrorPartition, Integer> epochs = new LinkedHashMap<>();
    unsettled.forEach(partition -> epochs.put(partition, partition.sourceEpoch));
    completedFuture(unsettled.stream().map(it -> it.partition.id()).toList())
        .thenComposeAsync(
            ids ->
                host.remote(mirror.link())
                    .listOffsets(
                        metadata,
                        ids,
                        ListOffsetsRequest.LATEST_TIMESTAMP,
                        IsolationLevel.READ_UNCOMMITTED),
            host.loop())
        .whenCompleteAsync(
            (_, failure) -> {
              settling = false;
              if (failure == null) {
                epochs.forEach(this::onSettled);
              }
            },
            loop);
  }

  /// Restarts the fetch, because the source omits an unchanged partition from its responses.
  private void onSettled(MirrorPartition partition, int epoch) {
    partition.settledEpoch = epoch;
    if (unsettled.contains(partition)) {
      delay(partition, 0);
    }
  }

  private void detach(MirrorPartition partition) {
    unsettled.remove(partition);
    waiting.remove(partition);
    if (partition.fetcher instanceof MirrorFetcher fetcher) {
      fetcher.remove(partition);
    }
  }

  void onClosed(MirrorFetcher fetcher) {
    fetchers.remove(fetcher.broker(), fetcher);
  }
}
