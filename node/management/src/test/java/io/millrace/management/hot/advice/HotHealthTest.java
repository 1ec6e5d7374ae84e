package io.millrace.management.hot.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.Problem;
import io.millrace.management.hot.KeyTraffic;
import io.millrace.management.hot.PartitionTraffic;
import io.millrace.management.hot.RecordKey;
import io.millrace.management.hot.TopicTraffic;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class HotHealthTest {

  private static List<HotReport> reports(long bytes) {
    List<KeyTraffic> keys = List.of(new KeyTraffic(RecordKey.of("DFW"), 9));
    TopicTraffic flights =
        new TopicTraffic(
            "flights",
            2,
            List.of(
                new PartitionTraffic(0, bytes, bytes, 10, 2, keys, 0),
                new PartitionTraffic(1, bytes / 9, bytes, 0, 0, List.of(), 0)));
    return List.of(new HotReport(flights));
  }

  @Test
  void aHotPartitionIsNamedWithItsKeyAndStopsNoRestart() {
    Problem hot = HotHealth.problems(reports(900_000_000)).getFirst();

    assertThat(hot.text())
        .isEqualTo(
            "Partition 0 takes 90 % where 50 % would be even, because its busiest key, DFW, lands"
                + " there");
    assertThat(hot.remedy()).endsWith("millrace topic hot flights");
    assertThat(hot.partitions()).containsExactly(new TopicPartition("flights", 0));
    assertThat(hot.kind().blocksRestart()).isFalse();
  }

  @Test
  void whoMayNotReadTheTopicSeesNoKeys() {
    assertThat(HotHealth.problemsWithoutKeys(reports(900_000_000)).getFirst().text())
        .isEqualTo("partition 0 of flights takes 90 % where 50 % would be even");
  }

  @Test
  void aHotPartitionWithLittleTrafficIsNoTrouble() {
    assertThat(HotHealth.problems(reports(9_000_000))).isEmpty();
  }
}
