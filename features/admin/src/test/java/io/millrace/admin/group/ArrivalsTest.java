package io.millrace.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.millrace.admin.topic.LogRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ArrivalsTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final long MINUTE = 60_000;
  private static final long DAY = 86_400_000;
  private static final long NOW = 20_000 * DAY;

  /// Offsets by timestamp.
  private final NavigableMap<Long, Long> log = new TreeMap<>();

  private final List<Integer> requests = new ArrayList<>();
  private final Arrivals arrivals = new Arrivals(this::firstSince);
  private boolean responds = true;
  private long end;

  /// Null if the log begins with a record.
  private @Nullable Long logStart;

  @Test
  void theFirstUpdateFindsTheAgeForEachGroup() {
    writeEachMinute(NOW - 7 * DAY, NOW);
    List<Long> lags = List.of(5L, 300L, 9_000L);

    var times = update(NOW, lags.stream().map(lag -> group(ORDERS, end - lag)).toList());

    for (long lag : lags) {
      assertThat(NOW - times.get(new Arrivals.Waiting(ORDERS, end - lag)))
          .isCloseTo(lag * MINUTE, within(lag * MINUTE * 6 / 100));
    }
  }

  @Test
  void aDeletedRecordIsAsOldAsTheOldestThatIsLeft() {
    writeEachMinute(NOW - 7 * DAY, NOW);
    log.headMap(NOW - DAY).clear();
    long age = ageAt(NOW, 0);
    requests.clear();

    assertThat(age).isCloseTo(DAY, within(DAY * 6 / 100));
    assertThat(ageAt(NOW + MINUTE, 0)).isEqualTo(age + MINUTE);
    assertThat(requests).isEmpty();
  }

  @Test
  void aCompactedRecordIsAsOldAsTheOldestThatIsLeft() {
    writeEachMinute(NOW - DAY, NOW);
    log.headMap(NOW - 100 * MINUTE).clear();
    logStart = 0L;

    long age = ageAt(NOW, 3);
    requests.clear();

    assertThat(age).isCloseTo(100 * MINUTE, within(6 * MINUTE));
    assertThat(ageAt(NOW + MINUTE, 3)).isEqualTo(age + MINUTE);
    assertThat(requests).isEmpty();
  }

  @Test
  void theAgeOfAVeryOldRecordIsLookedUpOnce() {
    writeEachMinute(NOW - 50 * DAY, NOW - 50 * DAY + 10 * MINUTE);
    assertThat(ageAt(NOW, 3)).isGreaterThan(42 * DAY);
    requests.clear();

    assertThat(ageAt(NOW + MINUTE, 3)).isGreaterThan(42 * DAY);
    assertThat(requests).isEmpty();
  }

  @Test
  void regularSamplesNeedNoLookups() {
    writeEachMinute(NOW - MINUTE, NOW);
    ageAt(NOW, end);
    for (int minute = 1; minute <= 500; minute++) {
      long now = NOW + minute * MINUTE;
      writeEachMinute(now - MINUTE, now);
      int lag = Math.min(minute, 100);

      assertThat(ageAt(now, end - lag)).isEqualTo(lag * MINUTE);
    }
    assertThat(requests).isEmpty();
  }

  @Test
  void aLongGapBetweenSamplesIsNotInterpolated() {
    writeEachMinute(NOW - DAY - MINUTE, NOW - DAY);
    ageAt(NOW - DAY, end);
    writeEachMinute(NOW - MINUTE, NOW);

    assertThat(ageAt(NOW, end - 1)).isCloseTo(MINUTE, within(4_000L));
  }

  @Test
  void theAgeIsUnknownUntilTheLeaderResponds() {
    writeEachMinute(NOW - DAY, NOW);
    responds = false;
    assertThat(ageAt(NOW, 0)).isNull();
    assertThat(requests).hasSize(1);

    responds = true;
    assertThat(ageAt(NOW, 0)).isCloseTo(DAY, within(DAY * 6 / 100));
  }

  @Test
  void anUpdateWithoutALeaderForgetsNothing() {
    writeEachMinute(NOW - DAY, NOW);
    long age = ageAt(NOW, 0);
    responds = false;
    arrivals.update(snapshot(List.of(group(ORDERS, 0)), Map.of()), NOW, MINUTE).join();

    assertThat(ageAt(NOW + MINUTE, 0)).isEqualTo(age + MINUTE);
  }

  @Test
  void aReplacedLogHasANewHistory() {
    writeEachMinute(NOW - DAY, NOW);
    ageAt(NOW, 0);
    log.clear();
    end = 0;
    writeEachMinute(NOW, NOW + MINUTE);

    assertThat(ageAt(NOW + MINUTE, 0)).isCloseTo(MINUTE, within(4_000L));
  }

  @Test
  void manyPartitionsTakeSeveralUpdates() {
    writeEachMinute(NOW - DAY, NOW);
    var groups =
        IntStream.range(0, 1_000).mapToObj(i -> group(new TopicPartition("orders", i), 0)).toList();

    assertThat(update(NOW, groups)).hasSizeBetween(600, 999);
    assertThat(update(NOW, groups)).hasSize(1_000);
    assertThat(requests).allMatch(size -> size <= Arrivals.MAX_LOOKUPS);
  }

  @Test
  void theHistoryOfAStuckGroupStaysSmall() {
    var history = new OffsetHistory();
    for (int minute = 0; minute < 60_000; minute++) {
      history.sample(minute, NOW + minute * MINUTE, new TreeSet<>(List.of(0L)));
    }

    assertThat(history.size()).isLessThan(60);
    assertThat(history.arrivalMs(0, MINUTE)).isEqualTo(NOW);
  }

  private CompletableFuture<Map<TopicPartition, Long>> firstSince(
      Map<TopicPartition, Long> timesMs) {
    requests.add(timesMs.size());
    Map<TopicPartition, Long> offsets = new HashMap<>(timesMs);
    offsets.replaceAll(
        (_, ms) -> log.ceilingKey(ms) == null ? -1 : log.ceilingEntry(ms).getValue());
    return CompletableFuture.completedFuture(responds ? offsets : Map.of());
  }

  private void writeEachMinute(long fromMs, long toMs) {
    for (long ms = fromMs; ms < toMs; ms += MINUTE) {
      log.put(ms, end++);
    }
  }

  private @Nullable Long ageAt(long nowMs, long committed) {
    return update(nowMs, List.of(group(ORDERS, committed))).values().stream()
        .map(ms -> nowMs - ms)
        .findFirst()
        .orElse(null);
  }

  private Map<Arrivals.Waiting, Long> update(long nowMs, List<GroupSnapshot> groups) {
    Map<TopicPartition, LogRange> ranges = new HashMap<>();
    long start = logStart == null ? log.firstEntry().getValue() : logStart;
    GroupSnapshot.partitions(groups).forEach(it -> ranges.put(it, new LogRange(start, end)));
    arrivals.update(snapshot(groups, ranges), nowMs, MINUTE).join();
    return arrivals.addTo(snapshot(groups, ranges), MINUTE).arrivalTimes();
  }

  private static LagSnapshot snapshot(
      List<GroupSnapshot> groups, Map<TopicPartition, LogRange> ranges) {
    return new LagSnapshot(true, 0, groups, List.of(), ranges);
  }

  private static GroupSnapshot group(TopicPartition partition, long committed) {
    return GroupSnapshot.empty("billing", GroupType.CLASSIC, Map.of(partition, committed));
  }
}
