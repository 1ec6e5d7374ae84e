package io.millrace.tiering.compact;

import io.millrace.log.Compactable.LastBatch;
import io.millrace.log.compact.CompactionPass;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.runtime.DiskFile;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierLane;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.RemoteCache;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// One pass over the remote segments of a partition. Its state belongs to the lane of files.
///
/// ```
///  aborted transactions are gathered --> dirty keys are mapped --> a group is written
///                                                                   ^            |
///                                                                   +-- and committed, oldest first
/// ```
///
/// A pass may end after any group: what it has committed until then is right by itself.
public final class RemoteCompaction {

  /// The partition's leader.
  public interface Owner {
    /// Any thread.
    boolean wantsMore();

    /// Puts the group in the place of its sources. On the control lane.
    void commit(CompactedGroup group, Completion<Done> then);
  }

  /// What only the local log knows.
  ///
  /// @param aborted transactions that begin in the chain and whose markers lie behind it
  public record LocalEnd(List<AbortedTransaction> aborted, Map<Long, LastBatch> lastBatches) {}

  private final TierHost host;
  private final TierLane lane;
  private final ChainWalk.Source source;
  private final CompactionPlan plan;
  private final LocalEnd local;
  private final Owner owner;
  private final Completion<Done> then;

  public RemoteCompaction(
      TierHost host,
      RemoteCache cache,
      Chain chain,
      CompactionPlan plan,
      LocalEnd local,
      Owner owner,
      Completion<Done> then) {
    this.host = host;
    this.lane = host.files();
    this.source = new ChainWalk.Source(host, chain, cache, owner::wantsMore);
    this.plan = plan;
    this.local = local;
    this.owner = owner;
    this.then = then;
  }

  public void begin() {
    Iterator<Chain.Link> links =
        source.chain().links().stream().filter(link -> link.segment().hasAborted()).iterator();
    lane.execute(() -> gather(links, new ArrayList<>(local.aborted)));
  }

  private void gather(Iterator<Chain.Link> links, List<AbortedTransaction> aborted) {
    if (!links.hasNext()) {
      map(aborted);
      return;
    }
    Chain.Link link = links.next();
    host.store()
        .readIndex(
            link.segment().metadata(),
            IndexType.TRANSACTION,
            lane.then(
                index -> {
                  link.aborted(ByteBuffer.wrap(index)).forEach(aborted::add);
                  gather(links, aborted);
                },
                then::onFailed));
  }

  private void map(List<AbortedTransaction> aborted) {
    TopicPartition partition = plan.links().getFirst().segment().partition().topicPartition();
    CompactionPass pass =
        new CompactionPass(partition, plan.dirtyFrom(), plan.nowMs(), aborted, host.keyTables());
    boolean[] hadRoom = {true};
    new ChainWalk(
            source,
            plan.mapFrom(),
            plan.endOffset(),
            batch -> hadRoom[0] = pass.map(batch),
            lane.then(_ -> onMapped(pass, hadRoom[0]), then::onFailed))
        .begin();
  }

  private void onMapped(CompactionPass pass, boolean all) {
    long tombstoneMs = plan.config().compaction().tombstoneMs();
    CompactionPass.Rewriter rewriter = pass.rewriter(tombstoneMs, local.lastBatches);
    write(pass, rewriter, 0, all ? plan.endOffset() : pass.mappedBelow());
  }

  private void write(
      CompactionPass pass, CompactionPass.Rewriter rewriter, long offset, long mappedBelow) {
    List<Chain.Link> group = plan.group(offset, mappedBelow);
    if (group.isEmpty()) {
      pass.release();
      then.onDone(Done.DONE);
      return;
    }
    Runnable next = () -> write(pass, rewriter, group.getLast().to(), mappedBelow);
    lane.submit(
        host.scratch()::create,
        lane.then(
            file -> {
              Completion<Done> committed = dropping(file, next);
              Completion<CompactedGroup> written =
                  host.control()
                      .then(result -> owner.commit(result, committed), committed::onFailed);
              GroupWriter writer = new GroupWriter(group, rewriter, file, plan.nowMs());
              Completion<Done> walked =
                  lane.then(
                      _ -> lane.submit(() -> writer.finish(mappedBelow), written),
                      written::onFailed);
              new ChainWalk(source, group.getFirst().from(), group.getLast().to(), writer, walked)
                  .begin();
            },
            then::onFailed));
  }

  private Completion<Done> dropping(DiskFile file, Runnable next) {
    return lane.then(
        _ -> {
          host.scratch().drop(file);
          next.run();
        },
        failure -> {
          host.scratch().drop(file);
          then.onFailed(failure);
        });
  }
}
