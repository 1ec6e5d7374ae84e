package io.millrace.log.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.history.Comparison.Diverged;
import io.millrace.log.history.Comparison.NeedBatches;
import io.millrace.log.history.Comparison.NeedEpochEnd;
import io.millrace.log.history.Comparison.Unknown;
import io.millrace.log.history.Decision.SaveThenTruncate;
import io.millrace.log.history.TrueHistory.Pair;
import io.millrace.log.history.TrueHistory.Write;
import io.millrace.log.segment.CorruptRange;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Checks comparisons and decisions against the true histories, for all short pairs of them.
class ShortHistoriesTest {

  /// A comparison's result, with the truth that a decision is checked against.
  private record Case(Comparison result, Extent local, int records, int commonEnd) {}

  @Test
  void recordsAreNeverMistakenAndNoRoleLosesOne() {
    Map<TrueHistory, List<StoredCopy>> copies = new HashMap<>();
    Set<Case> cases = new HashSet<>();
    for (Pair pair : TrueHistory.pairs(3, 2, 1)) {
      for (StoredCopy local : copies.computeIfAbsent(pair.local(), StoredCopy::allOf)) {
        for (StoredCopy other : copies.computeIfAbsent(pair.other(), StoredCopy::allOf)) {
          if (local.unreadable() >= 0 && other.unreadable() >= 0) {
            continue;
          }
          Comparison result = Histories.compareRecords(local.extent(), other.extent());
          while (result instanceof NeedBatches need) {
            result = (need.side() == Comparison.Side.LOCAL ? local : other).read(need);
          }
          if (violation(result, pair, local, other) instanceof String violation) {
            throw new AssertionError("%s %s%n%s%n%s".formatted(result, violation, local, other));
          }
          cases.add(new Case(result, local.extent(), local.records(), pair.commonEnd()));
        }
      }
    }
    cases.forEach(ShortHistoriesTest::checkDecisions);
    assertThat(cases.stream().map(it -> kindOf(it.result)).distinct())
        .containsExactlyInAnyOrder(
            "Same", "Ahead", "Behind", "EPOCHS", "RECORDS", "TRIMMED", "COMPACTED", "UNREADABLE");
  }

  private static String kindOf(Comparison result) {
    return switch (result) {
      case Diverged it -> it.evidence().name();
      case Unknown it -> it.reason().name();
      default -> result.getClass().getSimpleName();
    };
  }

  private static @Nullable String violation(
      Comparison result, Pair pair, StoredCopy local, StoredCopy other) {
    int common = pair.commonEnd();
    int shared = local.readableRecords() & other.readableRecords();
    int localEnd = pair.local().end();
    int otherEnd = pair.other().end();
    if (result instanceof Diverged diverged) {
      if (!pair.isDiverged() || diverged.offset() < common) {
        return "calls common records different";
      }
      if (local.isIntact()
          && other.isIntact()
          && !(diverged.offset() == common && diverged.verifiedEnd() == common)) {
        return "is not exact";
      }
      return hasRecord(local.records(), common, diverged.verifiedEnd())
          ? "verifies too much"
          : null;
    }
    if (hasRecord(shared, common, localEnd)) {
      return "overlooks different records";
    }
    if (result instanceof Unknown unknown) {
      int end = Math.min(localEnd, otherEnd);
      if (end == 0 || hasRecord(shared, end - 1, end)) {
        return "overlooks the last common record";
      }
      if (unknown.verifiedEnd() < Integer.SIZE - Integer.numberOfLeadingZeros(shared)) {
        return "overlooks a common record";
      }
      return hasRecord(local.records(), common, unknown.verifiedEnd()) ? "verifies too much" : null;
    }
    Comparison expected =
        localEnd == otherEnd
            ? Comparison.SAME
            : localEnd < otherEnd
                ? new Comparison.Behind(localEnd)
                : new Comparison.Ahead(otherEnd);
    return pair.isDiverged() || !result.equals(expected) ? "is false" : null;
  }

  private static boolean hasRecord(int records, long from, long to) {
    return from < to && (records >> from & ((1 << (to - from)) - 1)) != 0;
  }

  private static void checkDecisions(Case given) {
    long start = given.local.startOffset();
    long end = given.local.endOffset();
    for (Role role : Role.values()) {
      for (int risks = 0; risks < 4; risks++) {
        Facts facts = Facts.ofCommitted(start, end).withAcceptedRisks(risks % 2 == 1, risks > 1);
        if (Policy.decide(role, given.result, facts) instanceof SaveThenTruncate decision) {
          boolean right =
              (!(given.result instanceof Unknown) || facts.failedOver())
                  && (given.result instanceof Unknown || decision.offset() >= given.commonEnd)
                  && !hasRecord(given.records, given.commonEnd, decision.saveFrom())
                  && decision.saveFrom() <= decision.offset()
                  && (decision.reason().needsSave()
                      || !hasRecord(given.records, decision.offset(), end));
          assertThat(right).as("%s decides %s for %s, %s", role, decision, given, facts).isTrue();
        }
      }
    }
  }

  @Test
  void headersAloneAreNeverMistaken() {
    for (Pair pair : TrueHistory.pairs(2, 2, 1)) {
      for (Write mine : pair.local().writes()) {
        for (Write theirs : pair.other().writes()) {
          for (int kept = 0; kept < 16 && theirs.end() > mine.base(); kept++) {
            Comparison result =
                Histories.compareBatches(
                    Batch.ofHeader(mine.encode(kept & 3), 0),
                    Batch.ofHeader(theirs.encode(kept >> 2), 0));
            boolean common = mine.base() < pair.commonEnd();
            assertThat(result).isNotInstanceOf(common ? Diverged.class : Comparison.Same.class);
            if (kept == 15 && mine.base() == theirs.base()) {
              assertThat(result).isNotInstanceOf(Unknown.class);
            }
          }
        }
      }
    }
  }

  @Test
  void aBatchWithAWrongChecksumIsUnreadable() {
    var write = new Write('p', 0, 0, 1);
    ByteBuffer corrupt = write.encode(1);
    corrupt.put(corrupt.limit() - 2, (byte) 'x');

    assertThat(Histories.compareBatches(whole(write.encode(1)), whole(corrupt)))
        .isEqualTo(new Unknown(Comparison.Reason.UNREADABLE, 0));
  }

  private static Batch whole(ByteBuffer bytes) {
    return Batch.of(MemoryRecords.readableRecords(bytes).firstBatch());
  }

  /// Epochs find the divergence exactly unless they are reused or trimmed, and never too early.
  @Test
  void epochsNeverCostACommonRecord() {
    int exact = 0;
    for (Pair pair : TrueHistory.pairs(4, 1, 2)) {
      for (int start = 0; start < pair.other().end(); start++) {
        long found = commonEndByEpochs(pair, start);
        if (start == 0 && !pair.reusesEpoch()) {
          assertThat(found).as("%s", pair).isEqualTo(pair.commonEnd());
          exact++;
        } else if (found < pair.commonEnd()) {
          throw new AssertionError(pair + " from " + start + " is cut at " + found);
        }
      }
    }
    assertThat(exact).isGreaterThan(1_000);
  }

  private static long commonEndByEpochs(Pair pair, int otherStart) {
    LeaderEpochs local = pair.local().epochs();
    LeaderEpochs other = pair.other().epochs();
    other.truncateFromStart(otherStart);
    int end = pair.local().end();
    Comparison result = new NeedEpochEnd(pair.local().lastEpoch(), end);
    while (end > 0 && result instanceof NeedEpochEnd need) {
      EpochEnd otherEnd = other.mirroredEndOffsetFor(need.epoch(), pair.other().end());
      result = Histories.compareEpochs(local, end, otherEnd);
    }
    return result instanceof Diverged diverged ? diverged.offset() : end;
  }

  @Test
  void aCompactedCopyOfACorruptBatchIsNeverDifferent() {
    for (Pair pair : TrueHistory.pairs(3, 2, 1)) {
      for (Write corrupt : pair.local().writes()) {
        if (corrupt.base() >= pair.commonEnd()) {
          continue;
        }
        int size = corrupt.encode(-1).limit();
        var range = new CorruptRange(0, corrupt.base(), corrupt.end(), 0, size, false);
        for (int kept = 0; kept < 1 << corrupt.size(); kept++) {
          boolean compacted = kept < (1 << corrupt.size()) - 1;
          ByteBuffer sent = corrupt.encode(kept << corrupt.base());
          var local =
              new RangeFit.Range(range, pair.local().epochs(), compacted, false, false, false);
          assertThat(
                  RangeFit.of(local, sent, 0, sent.limit()).toComparison(corrupt.base(), compacted))
              .isInstanceOf(compacted ? Unknown.class : Comparison.Same.class);
        }
      }
    }
  }
}
