package io.millrace.tiering;

import io.millrace.log.StartReason;
import io.millrace.log.tier.LogPrefix;
import io.millrace.log.tier.RemoteRead;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.remote.LeaderRemoteOffsets;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.host.PartitionTier;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierLane;
import io.millrace.tiering.lead.LeaderCheck;
import io.millrace.tiering.lead.Leadership;
import io.millrace.tiering.lead.Reign;
import io.millrace.tiering.lead.TrashDownload;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.ChainKeeper;
import io.millrace.tiering.read.ChainReader;
import io.millrace.tiering.read.RemoteCache;
import io.millrace.tiering.read.TierView;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One replica of a tiered partition on this broker. [RemoteLog] is called on any thread, all else
/// on the control lane.
final class TieredReplica implements RemoteLog {

  private static final Logger LOG = LoggerFactory.getLogger(TieredReplica.class);
  private static final int FAILURES_BEFORE_REPLAY = 4;

  private final TierHost host;
  private final Catalog catalog;
  private final RemoteCache cache;
  private final Partition partition;
  private final LeaderCheck leader;
  private final Function<Reign, Leadership> lead;
  private final ChainKeeper keeper;
  private final Prefixes prefixes;
  private final Runnable wake;
  private final CompactedPrefixScanner scanner;
  private @Nullable Leadership leadership;

  /// Whether an empty replica that is elected asks what remote storage has.
  private boolean checking;

  private int failedPrefixes;
  private boolean markingTail;

  TieredReplica(
      TierHost host,
      Catalog catalog,
      RemoteCache cache,
      Partition partition,
      LeaderCheck leader,
      Function<Reign, Leadership> lead) {
    this.host = host;
    this.catalog = catalog;
    this.cache = cache;
    this.partition = partition;
    this.leader = leader;
    this.lead = lead;
    this.keeper = new ChainKeeper(partition, catalog);
    this.prefixes = new Prefixes(host, catalog, partition.id());
    this.wake = new PartitionTier(partition)::wakeReaders;
    this.scanner = new CompactedPrefixScanner(host, partition);
  }

  Partition partition() {
    return partition;
  }

  /// Null until the catalog is read. Any thread.
  @Nullable Chain chain() {
    return keeper.chain();
  }

  /// Follows the replica's role, its settings and the catalog.
  ///
  /// @param expire whether retention is due
  void look(boolean expire) {
    maybeCheck();
    maybeAllowCopy();
    maybeLeaveTier();
    scanner.maybeScan();
    if (leadership != null && !leadership.reign().lasts()) {
      leadership.close();
      // The next leader epoch does not wait for a store that hangs. A deletion does.
      leadership = leadership.isBusy() && !partition.isLeader() ? leadership : null;
    }
    if (leadership == null && partition.isLeader()) {
      leadership = lead.apply(new Reign(host, catalog, partition, partition.leaderEpoch(), keeper));
    }
    if (leadership == null) {
      keeper.refresh();
      return;
    }
    leadership.look();
    if (expire) {
      host.control().execute(leadership::expire);
    }
  }

  void recheckOwner() {
    if (leadership != null) {
      leadership.recheckOwner();
    }
  }

  /// Whether nothing of it is on its way to the store.
  boolean isIdle() {
    return leadership == null;
  }

  /// Null where this broker does not lead.
  @Nullable TierStatus status() {
    TierView view = partition.isLeader() ? keeper.refresh() : null;
    return view == null || leadership == null
        ? null
        : TierStatus.of(
            view,
            host.nowMs(),
            leadership.failure(),
            leadership.unreadable(view) instanceof String reason ? reason : cache.failure(view));
  }

  /// A topic that is no longer tiered begins with its local segments.
  private void maybeLeaveTier() {
    Long start =
        TierView.ask(
            partition,
            log ->
                log.config().tier().enabled() || log.logStartOffset() == log.localStartOffset()
                    ? null
                    : log.localStartOffset());
    if (start != null) {
      partition.deletions().raiseLogStart(start, StartReason.NOT_STORED);
    }
  }

  private void maybeCheck() {
    int epoch = new PartitionTier(partition).waitingEpoch();
    if (epoch < 0 || checking) {
      return;
    }
    checking = true;
    if (partition.remoteLog() == null) {
      leadBehind(null, epoch);
      return;
    }
    Consumer<IOException> retry =
        failure -> {
          onNoPrefix(failure);
          checkAgain(Math.min(host.settings().lookMs(), 20L * failedPrefixes));
        };
    long divergence = new PartitionTier(partition).discardPoint();
    if (divergence >= 0) {
      new MirrorDiscard(
              host,
              catalog,
              partition.id(),
              epoch,
              divergence,
              host.control().then(_ -> leadBehind(null, epoch), retry))
          .begin();
    } else {
      prefixes.toLead(
          epoch,
          TrashDownload.saver(new Reign(host, catalog, partition, epoch, keeper), leader),
          () -> leadBehind(null, epoch),
          host.control().then(prefix -> leadBehind(prefix, epoch), retry));
    }
  }

  /// Invariant 5. Each truncation of a mirror ends its leader epoch, so one check per epoch is
  /// enough, and needs no knowledge of the truncation, which a crash would lose.
  private void maybeAllowCopy() {
    var tier = new PartitionTier(partition);
    int epoch = tier.delayedCopyEpoch();
    if (epoch < 0 || markingTail || !(keeper.refresh() instanceof TierView view)) {
      return;
    }
    List<Change> changes = Change.unverifying(host, view.segments(), view.log().logEndOffset());
    if (changes.isEmpty()) {
      tier.allowCopy(epoch);
      return;
    }
    markingTail = true;
    Runnable again =
        () -> {
          markingTail = false;
          maybeAllowCopy();
        };
    catalog.write(
        partition.id(),
        epoch,
        changes,
        host.control()
            .then(
                _ -> again.run(),
                _ -> host.control().after(host.settings().firstBackoffMs(), again)));
  }

  private void leadBehind(@Nullable LogPrefix prefix, int epoch) {
    failedPrefixes = 0;
    if (prefix != null) {
      LOG.warn(
          "{} has an empty log, and continues after its remote segments at offset {}",
          partition.topicPartition(),
          prefix.endOffset());
    }
    host.world()
        .workers()
        .execute(() -> {
          new PartitionTier(partition).leadBehind(prefix, epoch);
          checkAgain(partition.isLeader() ? 0 : host.settings().firstBackoffMs());
        });
  }

  private void checkAgain(long pauseMs) {
    host.control()
        .after(
            pauseMs,
            () -> {
              checking = false;
              look(false);
            });
  }

  /// The first attempts may come before the catalog is read.
  private void onNoPrefix(IOException failure) {
    if (Integer.bitCount(++failedPrefixes) == 1 && failedPrefixes >= 16) {
      LOG.warn("{} waits for remote storage: {}", partition.topicPartition(), failure.getMessage());
    }
  }

  @Override
  public void fetchPrefix(LeaderRemoteOffsets leader, Consumer<@Nullable LogPrefix> then) {
    TierLane lane = host.control();
    lane.execute(() ->
        prefixes.toFollow(
            leader,
            failedPrefixes >= FAILURES_BEFORE_REPLAY,
            lane.then(
                prefix -> {
                  failedPrefixes = 0;
                  then.accept(prefix);
                },
                failure -> {
                  onNoPrefix(failure);
                  then.accept(null);
                })));
  }

  @Override
  public boolean skipsRemoteRecords() {
    return host.settings().startsAtLastTiered();
  }

  @Override
  public long lastOffset() {
    Chain chain = keeper.chain();
    return chain == null ? UNKNOWN : chain.endOffset() - 1;
  }

  @Override
  public RemoteRead read(
      long offset, long endOffset, int maxBytes, boolean minOneBatch, long abortedBelow) {
    Chain chain = keeper.chain();
    if (chain == null) {
      return RemoteRead.None.LOADING;
    }
    var reader = new ChainReader(chain, cache, wake);
    RemoteRead read = reader.read(offset, endOffset, maxBytes, minOneBatch, abortedBelow);
    return read == RemoteRead.None.EXHAUSTED
            && offset < endOffset
            && endOffset == partition.lastStableOffset()
        ? reader.placeholder(endOffset, maxBytes, minOneBatch)
        : read;
  }

  @Override
  public @Nullable Range unreadableAt(long offset, long endOffset) {
    Chain chain = keeper.chain();
    return chain == null
        ? null
        : new ChainReader(chain, cache, wake).unreadableAt(offset, endOffset);
  }

  @Override
  public RemoteRead batchAtOrAfter(long targetMs, long fromOffset, long toOffset) {
    Chain chain = keeper.chain();
    return chain == null
        ? RemoteRead.None.LOADING
        : new ChainReader(chain, cache, wake).batchAtOrAfter(targetMs, fromOffset, toOffset);
  }

  @Override
  public int fetchWaitMs() {
    return host.settings().fetchWaitMs();
  }

  @Override
  public long searchWaitMs() {
    return host.settings().searchWaitMs();
  }
}
