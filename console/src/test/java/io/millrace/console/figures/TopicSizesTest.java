package io.millrace.console.figures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class TopicSizesTest {

  private static Map<String, LogDirDescription> disk(int partition, long bytes) {
    return Map.of(
        "/data",
        new LogDirDescription(
            null,
            Map.of(new TopicPartition("orders", partition), new ReplicaInfo(bytes, 0, false))));
  }

  @Test
  void eachPartitionCountsOnceWhereverItLies() {
    TopicSizes sizes =
        TopicSizes.UNKNOWN
            .next(0, Map.of(1, disk(0, 100), 2, disk(0, 90), 3, disk(1, 10)))
            .next(60_000, Map.of(1, disk(0, 101), 2, disk(0, 101), 3, disk(1, 11)));

    assertThat(sizes.bytes("orders")).isEqualTo(112);
    assertThat(sizes.bytesPerDay("orders")).isEqualTo(2 * 24 * 60);
  }

  @Test
  void aBrokerThatComesBackIsNoGrowth() {
    TopicSizes sizes =
        TopicSizes.UNKNOWN
            .next(0, Map.of(1, disk(0, 100)))
            .next(60_000, Map.of(1, disk(0, 100), 2, disk(1, 5_000)));

    assertThat(sizes.bytesPerDay("orders")).isNull();
  }
}
