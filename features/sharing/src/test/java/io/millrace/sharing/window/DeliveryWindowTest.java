package io.millrace.sharing.window;

import static io.millrace.sharing.window.Acknowledgement.ACCEPT;
import static io.millrace.sharing.window.Acknowledgement.REJECT;
import static io.millrace.sharing.window.Acknowledgement.RELEASE;
import static io.millrace.sharing.window.Acknowledgement.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.config.QueueSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.share.PersisterStateBatchCombiner;
import org.apache.kafka.server.share.fetch.RecordState;
import org.apache.kafka.server.share.persister.PersisterStateBatch;
import org.junit.jupiter.api.Test;

class DeliveryWindowTest {
  private static final long SECOND = 1_000_000_000L;

  private int backoffMs;
  private long now;
  private DeliveryWindow window = new DeliveryWindow(this::settings, 0, List.of(), 0);

  private ShareSettings settings() {
    return new ShareSettings(
        30_000,
        5,
        100,
        true,
        false,
        "earliest",
        "dlq.jobs",
        false,
        new QueueSettings(backoffMs, 3_000, List.of(), 0, false, false));
  }

  /// Acquires from a batch that ends at `last`; each range as `first-last#deliveries`.
  private List<String> acquire(String member, long last) {
    List<DeliveryRange> acquired = new ArrayList<>();
    window.expire(now);
    window.acquire(0, last, new FetchBudget(member, 500, 1, true), now, acquired);
    return acquired.stream()
        .map(it -> it.first() + "-" + it.last() + "#" + it.deliveries())
        .toList();
  }

  private Errors acknowledge(String member, long first, long last, Byte... types) {
    return window.acknowledge(
        member, List.of(new Acknowledgement(first, last, List.of(types))), now);
  }

  @Test
  void aRenewalExtendsOnlyItsOwnLock() {
    acquire("a", 2);
    now = 20 * SECOND;
    acknowledge("a", 1, 1, RENEW);
    now = 30 * SECOND;
    assertThat(acquire("b", 2)).containsExactly("0-0#2", "2-2#2");
    assertThat(acknowledge("a", 1, 2, ACCEPT)).isEqualTo(Errors.INVALID_RECORD_STATE);
    assertThat(acknowledge("a", 1, 1, ACCEPT)).isEqualTo(Errors.NONE);
  }

  @Test
  void aPendingDeadLetterHoldsTheWindow() {
    assertThat(acquire("a", 999)).containsExactly("0-99#1");
    acknowledge("a", 0, 0, REJECT);
    acknowledge("a", 1, 99, ACCEPT);
    assertThat(acquire("a", 999)).isEmpty();
    window.archive(window.ranges().at(0), true);
    assertThat(acquire("a", 999)).containsExactly("100-199#1");
  }

  @Test
  void theBackoffDoublesUpToItsLimit() {
    backoffMs = 1_000;
    acquire("a", 0);
    for (long seconds : new long[] {1, 2, 3, 3}) {
      acknowledge("a", 0, 0, RELEASE);
      now += seconds * SECOND - 1;
      assertThat(acquire("a", 0)).isEmpty();
      now++;
      assertThat(acquire("a", 0)).hasSize(1);
    }
  }

  @Test
  void recordsInBackoffHoldTheWindowOnlyAtTheRangeLimit() {
    backoffMs = 1_000;
    long offset = 0;
    for (; !acquire("a", offset).isEmpty(); offset++) {
      acknowledge("a", offset, offset, offset % 2 == 0 ? RELEASE : ACCEPT);
    }
    assertThat(window.ranges().inBackoff()).isGreaterThan(13_000);
    assertThat(window.ranges().size()).isLessThanOrEqualTo(DeliveryWindow.MAX_RANGES);
  }

  @Test
  void aMillionRecordsWithMixedOutcomesPassOneInBackoff() {
    backoffMs = 1_000;
    acquire("a", 0);
    acknowledge("a", 0, 0, RELEASE);
    List<PersisterStateBatch> stored = List.of();
    for (long offset = 1; offset < 1_500_000; offset += 3) {
      acquire("a", offset + 1);
      acknowledge("a", offset, offset + 1, REJECT, ACCEPT);
      // A transaction marker.
      window.skip(offset + 2, offset + 2);
      window.archive(window.ranges().at(offset), true);
      stored = store(stored);
    }
    assertThat(window.totals().delivered()).isEqualTo(1_000_001);
    assertThat(window.ranges().size()).isEqualTo(2);
    assertThat(stored).hasSize(2);
  }

  @Test
  void finishedRangesThatWereStoredSeparatelyAreMerged() {
    List<DeliveryRange> old =
        List.of(
            DeliveryRange.of(1, 1, RecordState.ACKNOWLEDGED, 3),
            DeliveryRange.of(2, 2, RecordState.ARCHIVED, 0),
            DeliveryRange.of(3, 4, RecordState.ACKNOWLEDGED, 1));
    window = new DeliveryWindow(this::settings, 0, old, 0);
    assertThat(store(batches(old)))
        .containsExactly(new PersisterStateBatch(1, 4, RecordState.ARCHIVED.id, (short) 3));
  }

  /// Applies the changes as the coordinator does.
  private List<PersisterStateBatch> store(List<PersisterStateBatch> stored) {
    return new PersisterStateBatchCombiner(stored, batches(window.takeChanges()), 0)
        .combineStateBatches();
  }

  private static List<PersisterStateBatch> batches(List<DeliveryRange> ranges) {
    return ranges.stream()
        .map(it ->
            new PersisterStateBatch(it.first(), it.last(), it.state().id, (short) it.deliveries()))
        .toList();
  }

  @Test
  void offsetsBetweenStoredRangesAreDeliveredAgain() {
    window =
        new DeliveryWindow(
            this::settings,
            3,
            List.of(
                DeliveryRange.of(0, 4, RecordState.AVAILABLE, 1),
                DeliveryRange.of(7, 8, RecordState.ACKNOWLEDGED, 1)),
            0);
    assertThat(acquire("a", 9)).containsExactly("3-4#2", "5-6#1", "9-9#1");
  }

  @Test
  void retentionCountsEachLostRecordOnce() {
    acquire("a", 1);
    window.onLogStart(10);
    assertThat(acknowledge("a", 0, 1, ACCEPT, RELEASE)).isEqualTo(Errors.NONE);
    window.onLogStart(10);
    assertThat(window.totals().removed()).isEqualTo(9);
    assertThat(window.ranges().start()).isEqualTo(10);
  }

  /// The node's fuzzer rarely gets as far as a valid session with locks.
  @Test
  void randomAcknowledgementsAreAppliedWholeOrChangeNothing() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      now += SECOND / 10;
      acquire("m" + random.nextInt(2), window.ranges().end() + random.nextInt(9));
      List.copyOf(window.ranges().archiving()).forEach(range -> window.archive(range, true));
      window.takeChanges();
      List<Acknowledgement> batches =
          Stream.generate(() -> randomBatch(random)).limit(random.nextInt(1, 3)).toList();
      if (Acknowledgement.areWellFormed(batches, true)
          && window.acknowledge("m0", batches, now) != Errors.NONE) {
        assertThat(window.hasChanges()).isFalse();
      }
    }
    var totals = window.totals();
    assertThat(totals.accepted()).isPositive();
    assertThat(totals.accepted() + totals.deadLettered())
        .isLessThanOrEqualTo(totals.delivered() - totals.redelivered());
  }

  private Acknowledgement randomBatch(SplittableRandom random) {
    long first =
        random.nextInt(20) == 0
            ? Long.MIN_VALUE
            : window.ranges().start() + random.nextInt(-2, 102);
    long last = random.nextInt(20) == 0 ? Long.MAX_VALUE : first + random.nextInt(-1, 4);
    return new Acknowledgement(
        first, last, random.ints(random.nextInt(4), -1, 6).mapToObj(type -> (byte) type).toList());
  }
}
