package io.millrace.tiering.lead;

import static io.millrace.tiering.lead.FolderTier.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.config.LogConfig;
import io.millrace.log.tier.SegmentExport;
import io.millrace.tiering.compact.CompactedGroup;
import io.millrace.tiering.compact.CompactionPlan;
import io.millrace.tiering.compact.RemoteCompaction;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore;
import io.millrace.tiering.store.StoreBench;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What passes over remote segments leave.
class RemoteCompactionTest implements RemoteCompaction.Owner {

  private LogConfig config =
      LogConfig.of(
          Map.of(
              "cleanup.policy",
              "compact",
              "delete.retention.ms",
              "1000",
              "min.cleanable.dirty.ratio",
              "0"));

  @TempDir Path temp;
  private FolderTier tier;

  @BeforeEach
  void open() throws IOException {
    tier = new FolderTier(temp);
  }

  @AfterEach
  void close() {
    tier.close();
  }

  @Override
  public boolean wantsMore() {
    return true;
  }

  @Override
  public void commit(CompactedGroup group, Completion<SegmentStore.Done> then) {
    try {
      tier.upload(
          new SegmentExport(
              group.segment(), group.file(), group.aborted(), tier.log.epochs(), () -> new byte[1]),
          group.compacted());
      tier.segments.removeAll(group.sources());
      then.onDone(SegmentStore.Done.DONE);
    } catch (IOException e) {
      then.onFailed(e);
    }
  }

  /// @return whether a pass was due
  private boolean compact(long nowMs) throws IOException {
    return compact(tier.chain(), nowMs);
  }

  private boolean compact(Chain chain, long nowMs) throws IOException {
    CompactionPlan plan = CompactionPlan.decide(chain, Long.MAX_VALUE, config, nowMs);
    if (plan != null) {
      var local =
          new RemoteCompaction.LocalEnd(
              tier.log.abortedTransactions(chain.endOffset(), chain.endOffset()), Map.of());
      StoreBench.<SegmentStore.Done>await(then ->
          new RemoteCompaction(tier.host, tier.cache, chain, plan, local, this, then).begin());
    }
    return plan != null;
  }

  private List<String> left() throws Exception {
    return tier.readAll(0, tier.chain().endOffset()).stream()
        .map(one -> Utils.utf8(one.key()) + "=" + (one.hasValue() ? Utils.utf8(one.value()) : ""))
        .toList();
  }

  @Test
  void aTombstoneGoesWhenItsTimeIsOverThoughNothingIsWritten() throws Exception {
    tier.write(record(0, "a", "1"), record(0, "b", "1"));
    tier.copy();
    tier.write(record(0, "a", null));
    tier.copy();

    assertThat(compact(5_000)).isTrue();
    assertThat(left()).containsExactly("b=1", "a=");
    assertThat(tier.segments).hasSize(1);
    assertThat(compact(5_999)).isFalse();
    assertThat(compact(6_001)).isTrue();
    assertThat(left()).containsExactly("b=1");
    assertThat(compact(9_000)).isFalse();
  }

  @Test
  void aLargeValueGoesWithItsTombstone() throws Exception {
    tier.write(
        Compression.zstd().build(), record(0, "a", "0".repeat(20 << 20)), record(0, "b", "1"));
    tier.copy();
    tier.write(record(0, "a", null));
    tier.copy();

    compact(5_000);
    compact(6_001);

    assertThat(left()).containsExactly("b=1");
  }

  @Test
  void aBatchWithMoreTombstonesThanTheMapHoldsGoesInSeveralPasses() throws Exception {
    for (String value : new String[] {"1", null}) {
      tier.write(
          IntStream.range(0, 300)
              .mapToObj(key -> record(0, "k" + key, value))
              .toArray(SimpleRecord[]::new));
      tier.copy();
    }

    for (int pass = 0; pass < 10; pass++) {
      compact(5_000 + 2_000L * pass);
      List<String> left = left();
      assertThat(left)
          .as("a remaining value has its tombstone")
          .allMatch(record -> left.contains(record.replace("=1", "=")));
    }

    assertThat(left()).isEmpty();
    assertThat(compact(30_000)).isFalse();
  }

  @Test
  void moreKeysThanTheMapHoldsTakeSeveralPasses() throws Exception {
    config = config.with("segment.bytes", 1);
    for (int round = 0; round < 2; round++) {
      for (int key = 0; key < 300; key++) {
        tier.write(record(0, "k" + key, "" + round));
      }
      tier.copy();
    }

    int passes = 0;
    while (passes < 10 && compact(0)) {
      passes++;
    }

    assertThat(passes).isEqualTo(4);
    assertThat(left())
        .isEqualTo(IntStream.range(0, 300).mapToObj(key -> "k" + key + "=1").toList());
  }

  @Test
  void anAbortedValueDrivesNothingOutWhereverItsMarkerLies() throws Exception {
    tier.write(record(0, "a", "1"), record(0, "b", "1"));
    tier.writeInTransaction(7, record(0, "a", "aborted"));
    tier.writeInTransaction(8, record(0, "b", "aborted"));
    tier.copy();
    tier.abort(7);
    tier.copy();
    tier.abort(8);

    compact(0);

    assertThat(left()).containsExactly("a=1", "b=1");
  }

  @Test
  void aPartlyUndoneSegmentIsMergedWithTheNextOne() throws Exception {
    config = config.with("segment.bytes", 1);
    tier.write(record(0, "a", "1"), record(0, "b", "1"));
    tier.write(record(0, "b", "undone"));
    tier.copy();
    tier.log.truncateTo(2);
    tier.write(record(0, "a", "2"), record(0, "c", "1"));
    tier.copy();
    var partial = new Chain.Link(tier.segments.getFirst(), 0, 2);
    var next = new Chain.Link(tier.segments.getLast(), 2, 4);

    assertThat(compact(new Chain(List.of(partial), false, 0, 0), 0)).isFalse();
    assertThat(compact(new Chain(List.of(partial, next), false, 0, 0), 0)).isTrue();

    assertThat(tier.segments).hasSize(1);
    assertThat(left()).containsExactly("b=1", "a=2", "c=1");
  }

  @Test
  void recordsWithinTheLeastLagAreLeftAlone() throws Exception {
    config = config.with("min.compaction.lag.ms", 100);
    tier.write(record(0, "a", "1"), record(0, "a", "2"));
    tier.copy();
    tier.write(record(950, "a", "3"), record(950, "a", "4"));
    tier.copy();

    compact(1_000);

    assertThat(left()).containsExactly("a=2", "a=3", "a=4");
  }
}
