package io.millrace.linking.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.linking.cut.SourceModel.Txn;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Reads a [SourceModel] at uneven rates, restarts from old snapshots, and checks what a failover
/// would keep. `-Dcut.seeds=N` sets the number of runs.
class ClosedCutTest {

  private static final int SEEDS = Integer.getInteger("cut.seeds", 25);
  private static final int STEPS = 1_200;

  enum Condition {
    FROM_THE_BEGINNING,
    LATE_START,
    COMPACTION,
    AMBIGUOUS_MARKERS
  }

  private Random random;
  private SourceModel source;
  private ClosedCut cut;
  private String run;

  @ParameterizedTest
  @EnumSource
  void keepsTransactionsWholeWheneverItClaimsTo(Condition condition) {
    int checked = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      start(condition, seed);
      checked += runUnderLoad(condition);

      source.finishTransactions();
      catchUp();
      assertCoversAll(cut.snapshot());
      assertThat(cut.hasPassed(source.ends())).as(run).isTrue();
      assertThat(cut.pending()).as(run).isZero();
    }
    assertThat(checked).as("established cuts").isGreaterThan(10 * SEEDS);
  }

  @Test
  void namesTopicsThatShareTransactionsWithTrackedOnes() {
    start(Condition.FROM_THE_BEGINNING, 0);
    var producer = new ProducerEpoch(1, (short) 0);
    List<LogEvent> commits =
        List.of(
            new LogEvent.PrepareCommit(
                0, "a", producer, false, List.of(new TopicPartition("unrelated", 0))),
            new LogEvent.PrepareCommit(
                1,
                "b",
                producer,
                false,
                List.of(SourceModel.DATA.getFirst(), new TopicPartition("audit", 0))));

    cut.append(new TopicPartition("__transaction_state", 0), commits, 2, 0);

    assertThat(cut.snapshot().guarantee().untrackedTopics()).containsExactly("audit");
  }

  @Test
  void aCommitOutsideATransactionWaitsFromTheTimeAtWhichItWasRead() {
    start(Condition.FROM_THE_BEGINNING, 0);
    var offset = new CommittedOffset("search", "orders", 0, 7, -1, "");

    cut.append(
        new TopicPartition("__consumer_offsets", 0),
        List.of(new LogEvent.OffsetCommit(0, -1, offset)),
        1,
        3_600_000);

    assertThat(cut.blockedMs(3_600_005)).isEqualTo(5);
  }

  private void start(Condition condition, int seed) {
    run = condition + ", seed " + seed;
    random = new Random(seed);
    source = new SourceModel(random, condition == Condition.AMBIGUOUS_MARKERS);
    cut = new ClosedCut(CutSnapshot.EMPTY);
    for (TopicPartition partition : source.logs.keySet()) {
      for (int i = condition == Condition.LATE_START ? random.nextInt(30) : 0; i > 0; i--) {
        source.step();
      }
      cut.track(partition, source.lastStableOffset(partition));
    }
    if (condition != Condition.LATE_START) {
      catchUp();
    }
  }

  private int runUnderLoad(Condition condition) {
    List<TopicPartition> weighted = new ArrayList<>();
    source
        .logs
        .keySet()
        .forEach(log -> weighted.addAll(Collections.nCopies(random.nextInt(1, 5), log)));
    CutSnapshot stored = cut.snapshot();
    int checked = 0;
    for (int step = 0; step < STEPS; step++) {
      if (random.nextBoolean()) {
        source.step();
      }
      read(weighted.get(random.nextInt(weighted.size())), 1 << random.nextInt(6));
      if (random.nextInt(300) == 0) {
        cut = new ClosedCut(stored);
      }
      if (condition == Condition.COMPACTION && random.nextInt(200) == 0) {
        source.compactState();
      }
      if (random.nextInt(20) == 0) {
        CutSnapshot next = cut.snapshot();
        stored
            .partitions()
            .forEach((partition, before) -> {
              PartitionCut after = next.partitions().get(partition);
              check(
                  after.offset() >= before.offset()
                      && after.stableOffset() >= before.stableOffset(),
                  "the cut moved back");
            });
        if (condition == Condition.FROM_THE_BEGINNING) {
          assertCoversAll(next);
        }
        if (next.guarantee().established()) {
          checkFailover(next, condition != Condition.LATE_START);
          checked++;
        }
        stored = next;
      }
    }
    return checked;
  }

  private void read(TopicPartition partition, int limit) {
    int from = cut.positions().get(partition).intValue();
    int to = Math.min(source.end(partition), from + limit);
    cut.append(partition, source.logs.get(partition).subList(from, to), to, 0);
    if (random.nextInt(4) == 0) {
      cut.advance();
      CutAudit audit = cut.auditAwaitingEndOffsets();
      if (audit != null) {
        audit.onEndOffsets(source.ends());
      }
    }
  }

  private void catchUp() {
    for (int round = 0; round < 20; round++) {
      source.logs.keySet().forEach(partition -> read(partition, STEPS));
    }
  }

  private void assertCoversAll(CutSnapshot snapshot) {
    check(
        snapshot.guarantee().established() && snapshot.guarantee().uncoveredIds().isEmpty(),
        "no full guarantee");
  }

  private void checkFailover(CutSnapshot snapshot, boolean knowsAllOffsets) {
    List<String> uncovered = snapshot.guarantee().uncoveredIds();
    Set<Integer> undone = new TreeSet<>();
    Map<Integer, CommittedOffset> lastInputs = new TreeMap<>();
    for (Txn txn : source.transactions) {
      Set<Boolean> outcomes = new TreeSet<>();
      txn.records.forEach((partition, offsets) -> {
        PartitionCut point = snapshot.partitions().get(partition);
        for (int offset : offsets) {
          boolean visible = isVisible(txn, partition, offset, point);
          outcomes.add(visible);
          check(!visible || txn.committed, "an uncommitted record is visible");
          check(
              offset >= point.stableOffset() || visible == txn.committed,
              "a stable record is undone");
        }
      });
      if (!txn.committed || uncovered.contains(SourceModel.transactionalId(txn.producer))) {
        continue;
      }
      check(outcomes.size() == 1, "a transaction is split");
      if (outcomes.contains(false)) {
        undone.add(txn.producer);
        continue;
      }
      check(!undone.contains(txn.producer), "a transaction outlives an earlier one");
      if (txn.input != null) {
        check(
            txn.input.offset()
                <= snapshot.partitions().get(txn.input.key().partition()).stableOffset(),
            "a transaction outlives its input");
        lastInputs.put(txn.producer, txn.input);
      }
    }
    check(
        !knowsAllOffsets || snapshot.groupOffsets().containsAll(lastInputs.values()),
        "group offsets differ from the last kept ones");
  }

  private static boolean isVisible(
      Txn txn, TopicPartition partition, int offset, PartitionCut point) {
    boolean hasMarker = txn.markers.getOrDefault(partition, Integer.MAX_VALUE) < point.offset();
    return offset < point.offset()
        && (hasMarker ? txn.committed : point.committing().contains((long) txn.producer));
  }

  private void check(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation + ": " + run);
    }
  }
}
