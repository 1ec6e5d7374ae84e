package io.millrace.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.millrace.admin.group.Arrivals.Waiting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ArrivalsTest {

  private static final TopicPartition PARTITION = new TopicPartition("flights", 1);
  private static final long MINUTE_MS = 60_000;

  /// A record a minute, the last one a minute ago.
  private static final int RECORDS = 10_000;

  private final long nowMs = System.currentTimeMillis();

  private Map<TopicPartition, Long> firstSince(Map<TopicPartition, Long> timesMs) {
    Map<TopicPartition, Long> found = new HashMap<>();
    timesMs.forEach((partition, ms) -> {
      long minutes = Math.floorDiv(nowMs - ms, MINUTE_MS);
      found.put(partition, minutes >= 1 ? Math.max(0, RECORDS - minutes) : -1);
    });
    return found;
  }

  @Test
  void aGroupThatStandsGetsItsTurnBesideBusyOnes() throws InterruptedException {
    Arrivals arrivals = new Arrivals();
    TopicPartition orders = new TopicPartition("orders", 0);
    Waiting stands = new Waiting(orders, 0);
    for (int look = 1; look <= 2; look++) {
      arrivals.of(
          arrivals.choose(List.of(new Waiting(orders, look), stands), 1), _ -> Map.of(orders, 0L));
    }

    Waiting busy = new Waiting(orders, 3);
    assertThat(arrivals.choose(List.of(busy, stands), 1)).containsExactly(stands, busy);
  }

  @Test
  void groupsThatWaitInOnePartitionHaveEachItsOwnTime() throws InterruptedException {
    List<Waiting> waiting =
        List.of(
            new Waiting(PARTITION, RECORDS - 5),
            new Waiting(PARTITION, RECORDS - 300),
            new Waiting(PARTITION, RECORDS - 9_000));

    Map<Waiting, Long> times = new Arrivals().of(waiting, this::firstSince);

    for (Waiting each : waiting) {
      long ageMs = (RECORDS - each.offset()) * MINUTE_MS;
      assertThat(nowMs - times.getOrDefault(each, 0L))
          .isCloseTo(ageMs, within(ageMs / 10 + MINUTE_MS));
    }
  }
}
