package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RepeatedFetchesTest {
  @Test
  void aStuckConsumerCausesACheckEveryTenSecondsAndAMovingOneNone() {
    var fetches = new RepeatedFetches();
    List<Integer> checks = new ArrayList<>();
    for (int second = 0; second < 15; second++) {
      long nanos = second * 1_000_000_000L;
      assertThat(fetches.onFetch(1 + second, nanos)).isFalse();
      if (fetches.onFetch(0, nanos)) {
        checks.add(second);
      }
    }
    assertThat(checks).containsExactly(2, 12);
  }

  @Test
  void aConsumerThatRestartsFromTheBeginningCausesACheckWhereItFails() {
    var fetches = new RepeatedFetches();
    long[] checks =
        LongStream.range(0, 400)
            .map(i -> fetches.suspectAfter(i % 100, 0))
            .filter(offset -> offset >= 0)
            .toArray();
    assertThat(checks).containsExactly(98);
  }
}
