package io.millrace.tiering.lead;

import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.producer.ProducerSnapshot;
import io.millrace.log.tier.SegmentExport;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.compact.CompactedGroup;
import io.millrace.tiering.compact.CompactionPlan;
import io.millrace.tiering.compact.RemoteCompaction;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.RemoteCache;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Begins passes of compaction over a partition's remote segments, and commits their results. A
/// pass runs beside the other duties; each of its results waits for its turn among them.
final class Compactions implements Duty, RemoteCompaction.Owner {

  private static final Logger LOG = LoggerFactory.getLogger(Compactions.class);

  private final Reign reign;
  private final RemoteCache cache;
  private final Turns turns;
  private final Runnable onResult;

  /// From the wish for a pass until the pause after it is over.
  private boolean busy;

  private boolean delayChecked;
  private @Nullable Result waiting;

  /// The result of the last [#begin], which saves reading the same snapshot again.
  private @Nullable RemoteStable remoteStable;

  /// @param offset every transaction that began below it has its marker below `chainEnd`
  private record RemoteStable(long chainEnd, long offset) {}

  private record Result(CompactedGroup group, Completion<Done> then) {}

  Compactions(Reign reign, RemoteCache cache, Turns turns, Runnable onResult) {
    this.reign = reign;
    this.cache = cache;
    this.turns = turns;
    this.onResult = onResult;
  }

  /// Logs once per leader epoch that a segment with undone records delays compaction.
  private void maybeReportDelay(TierView view) {
    if (delayChecked || !view.isWhole()) {
      return;
    }
    delayChecked = true;
    view.chain().links().stream()
        .map(Chain.Link::segment)
        .filter(segment -> segment.endOffset() > view.chain().endOffset())
        .findFirst()
        .ifPresent(segment ->
            LOG.warn(
                "Compaction pauses at the {}, whose later records were undone. It continues when offset {} has been uploaded again",
                segment,
                segment.endOffset() - 1));
  }

  void maybeBegin(TierView view) {
    maybeReportDelay(view);
    if (!busy && plan(view) != null) {
      busy = true;
      turns.take(this::begin);
    }
  }

  /// A live segment beside the chain could come to serve later, with values whose tombstones are
  /// gone.
  private @Nullable CompactionPlan plan(TierView view) {
    long nowMs = reign.host().expiryMs();
    boolean possible =
        nowMs != Clock.UNVERIFIED
            && isCompacted(view)
            && reign.host().settings().compaction().enabled()
            && view.isWhole()
            && view.isStartSettled()
            && view.segments().all().stream().filter(RemoteSegment::isLive).count()
                == view.chain().links().size();
    return possible
        ? CompactionPlan.decide(view.chain(), stableOffset(view), view.config(), nowMs)
        : null;
  }

  private long stableOffset(TierView view) {
    long local = Math.min(view.partition().lastStableOffset(), view.partition().compactionLimit());
    return remoteStable != null && remoteStable.chainEnd == view.chain().endOffset()
        ? Math.min(local, remoteStable.offset)
        : local;
  }

  private static boolean isCompacted(TierView view) {
    return view.config().compact() && view.config().tier().copies();
  }

  /// A restore aborts transactions whose markers are not in the store, so their records must not
  /// replace older values yet (L10). The last segment's producer snapshot lists them.
  private void begin() {
    TierView view = reign.view();
    CompactionPlan plan = view == null ? null : plan(view);
    RemoteCompaction.LocalEnd local = view == null ? null : localEnd(view);
    if (view == null || plan == null || local == null) {
      end();
      return;
    }
    Chain chain = view.chain();
    TierHost host = reign.host();
    host.store()
        .readIndex(
            chain.links().getLast().segment().metadata(),
            IndexType.PRODUCER_SNAPSHOT,
            host.control()
                .then(snapshot -> onSnapshot(chain, plan, local, snapshot), this::onFailed));
  }

  private void onSnapshot(
      Chain chain, CompactionPlan wanted, RemoteCompaction.LocalEnd local, byte[] snapshot) {
    try {
      remoteStable = new RemoteStable(chain.endOffset(), firstOpenOffset(snapshot));
    } catch (IOException e) {
      onFailed(e);
      return;
    }
    long stable = Math.min(wanted.endOffset(), remoteStable.offset);
    CompactionPlan plan = CompactionPlan.decide(chain, stable, wanted.config(), wanted.nowMs());
    if (plan == null) {
      end();
      return;
    }
    Invariant.check(
        plan.endOffset() <= stable,
        "L10: %s is compacted beyond offset %d",
        reign.partition(),
        stable);
    Completion<Done> then = reign.host().control().then(_ -> end(), this::onFailed);
    new RemoteCompaction(reign.host(), cache, chain, plan, local, this, then).begin();
  }

  private static long firstOpenOffset(byte[] snapshot) throws IOException {
    return ProducerSnapshot.openTransactions(snapshot).values().stream()
        .reduce(Long.MAX_VALUE, Math::min);
  }

  private static RemoteCompaction.@Nullable LocalEnd localEnd(TierView view) {
    long end = view.chain().endOffset();
    return TierView.ask(
        view.partition(),
        log ->
            new RemoteCompaction.LocalEnd(
                log.abortedTransactions(end, end), view.partition().tierable().lastBatches()));
  }

  private void onFailed(IOException failure) {
    if (reign.lasts()) {
      LOG.warn(
          "Compaction of {} has failed and will be retried: {}",
          reign.partition().topicPartition(),
          failure.getMessage());
    }
    end();
  }

  private void end() {
    turns.giveBack();
    reign
        .host()
        .control()
        .after(reign.host().settings().compaction().backoffMs(), () -> busy = false);
  }

  @Override
  public boolean wantsMore() {
    return reign.lasts();
  }

  @Override
  public void commit(CompactedGroup group, Completion<Done> then) {
    waiting = new Result(group, then);
    if (reign.lasts()) {
      onResult.run();
    } else {
      close();
    }
  }

  void close() {
    if (waiting != null) {
      waiting.then.onFailed(Upload.overtaken());
      waiting = null;
    }
  }

  @Override
  public @Nullable Task decide(TierView view) {
    Result result = waiting;
    return result == null
        ? null
        : then -> {
          waiting = null;
          store(
              view,
              result.group,
              reign
                  .host()
                  .control()
                  .then(
                      done -> {
                        result.then.onDone(done);
                        then.onDone(done);
                      },
                      failure -> {
                        result.then.onFailed(failure);
                        then.onFailed(failure);
                      }));
        };
  }

  private void store(TierView view, CompactedGroup group, Completion<Done> then) {
    RemoteSegment last = group.sources().getLast();
    if (!isCompacted(view) || !view.segments().isLive(last.id())) {
      then.onFailed(Upload.overtaken());
    } else if (group.changed()) {
      LeaderEpochs epochs = view.log().epochs().below(last.endOffset());
      reign
          .host()
          .store()
          .readIndex(
              last.metadata(),
              IndexType.PRODUCER_SNAPSHOT,
              reign.then(producers -> upload(group, epochs, producers, then), then));
    } else if (group.compacted().equals(last.compacted())) {
      then.onDone(Done.DONE);
    } else {
      Change again = Change.of(reign.host(), last, RemoteLogSegmentState.COPY_SEGMENT_FINISHED);
      reign.write(List.of(new Change(again.record(), group.compacted())), then);
    }
  }

  private void upload(
      CompactedGroup group, LeaderEpochs epochs, byte[] producers, Completion<Done> then) {
    SegmentExport export =
        new SegmentExport(group.segment(), group.file(), group.aborted(), epochs, () -> producers);
    reign
        .host()
        .files()
        .submit(
            () -> Parcel.pack(export, group.segment().baseOffset(), reign.host().nowMs(), _ -> {}),
            reign.then(
                parcel ->
                    new Upload(reign, parcel, group.sources(), group.compacted(), then).begin(),
                then));
  }
}
