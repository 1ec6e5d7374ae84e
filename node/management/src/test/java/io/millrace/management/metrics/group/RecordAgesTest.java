package io.millrace.management.metrics.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class RecordAgesTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final long MINUTE = 60_000;
  private static final long DAY = 86_400_000;
  private static final long NOW = 20_000 * DAY;

  /// The log's offsets by their timestamps.
  private final NavigableMap<Long, Long> log = new TreeMap<>();

  private final List<Integer> requests = new ArrayList<>();
  private final RecordAges ages = new RecordAges(this::findSince);
  private boolean answers = true;
  private long end;

  private void findSince(
      Map<TopicPartition, Long> timesMs, Consumer<Map<TopicPartition, Place>> then) {
    requests.add(timesMs.size());
    Map<TopicPartition, Place> places = new LinkedHashMap<>();
    timesMs.forEach((partition, ms) -> {
      var first = log.ceilingEntry(ms);
      places.put(
          partition,
          first == null ? new Place(-1, -1) : new Place(first.getValue(), first.getKey()));
    });
    then.accept(answers ? places : Map.of());
  }

  private void writeEachMinute(long fromMs, long toMs) {
    for (long ms = fromMs; ms < toMs; ms += MINUTE) {
      log.put(ms, end++);
    }
  }

  private long ageAt(long nowMs, long committed) {
    look(Map.of(ORDERS, committed), Map.of(ORDERS, end), nowMs);
    return ages.ageMs(ORDERS, committed);
  }

  private void look(Map<TopicPartition, Long> wanted, Map<TopicPartition, Long> ends, long nowMs) {
    int[] ended = {0};
    ages.look(wanted, ends, nowMs, () -> ended[0]++);
    assertThat(ended[0]).isOne();
  }

  @Test
  void theFirstScrapeKnowsAGroupThatIsDaysBehind() {
    writeEachMinute(NOW - 7 * DAY, NOW);

    assertThat(ageAt(NOW, end - 3 * DAY / MINUTE)).isBetween(3 * DAY - MINUTE, 3 * DAY + MINUTE);
  }

  @Test
  void aBurstOfLongAgoIsDatedWithinAHalf() {
    writeEachMinute(NOW - DAY, NOW - DAY + 10 * MINUTE);

    assertThat(ageAt(NOW, 0)).isEqualTo(DAY);
    assertThat(ageAt(NOW, 9)).isBetween(DAY / 2, DAY);
  }

  @Test
  void aDeletedRecordIsAsOldAsTheOldestThatIsLeft() {
    writeEachMinute(NOW - 7 * DAY, NOW);
    log.headMap(NOW - DAY).clear();

    assertThat(ageAt(NOW, 0)).isEqualTo(DAY);
    requests.clear();
    assertThat(ageAt(NOW + MINUTE, 0)).isEqualTo(DAY + MINUTE);
    assertThat(requests).as("it is not sought again").isEmpty();
  }

  @Test
  void nobodyIsAskedForAGroupThatHasAll() {
    writeEachMinute(NOW - DAY, NOW);

    assertThat(ageAt(NOW, end)).isZero();
    assertThat(requests).isEmpty();
  }

  @Test
  void aLeaderThatDoesNotAnswerIsAskedOnceAScrape() {
    writeEachMinute(NOW - DAY, NOW);
    answers = false;
    assertThat(ageAt(NOW, 0)).isZero();
    assertThat(requests).hasSize(1);

    answers = true;
    assertThat(ageAt(NOW + MINUTE, 0)).isEqualTo(DAY + MINUTE);
  }

  @Test
  void aScrapeDuringAFailoverForgetsNothing() {
    writeEachMinute(NOW - DAY, NOW);
    ageAt(NOW, 0);
    answers = false;

    look(Map.of(ORDERS, 0L), Map.of(), NOW + MINUTE);

    assertThat(ageAt(NOW + 2 * MINUTE, 0)).isEqualTo(DAY + 2 * MINUTE);
  }

  @Test
  void manyPartitionsTakeSomeScrapes() {
    writeEachMinute(NOW - DAY, NOW);
    Map<TopicPartition, Long> commits = new LinkedHashMap<>();
    Map<TopicPartition, Long> ends = new LinkedHashMap<>();
    for (int i = 0; i <= RecordAges.MOST_ASKED; i++) {
      commits.put(new TopicPartition("orders", i), 0L);
      ends.put(new TopicPartition("orders", i), end);
    }

    look(commits, ends, NOW);
    look(commits, ends, NOW);

    assertThat(requests).containsOnly(RecordAges.MOST_ASKED, 1);
    assertThat(commits.keySet()).allMatch(partition -> ages.ageMs(partition, 0) == DAY);
  }
}
