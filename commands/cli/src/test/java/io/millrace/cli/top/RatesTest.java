package io.millrace.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.balance.Volume;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.topic.LogRange;
import io.millrace.cli.top.Sample.Extent;
import io.millrace.toolkit.health.ClusterHealth;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class RatesTest {
  private static final long SECOND_NS = 1_000_000_000;
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @Test
  void whatGrewIsDividedByTheSecondsBetweenTwoLooks() {
    Sample before = sample(10, new Extent(1, 0L, 1_000L, 100_000L), 500);
    Sample now = sample(12, new Extent(1, 0L, 2_000L, 200_000L), 900);

    Figures figures = Rates.between(before, now, Instant.EPOCH);

    assertThat(figures.topics())
        .containsExactly(new Figures.Topic("orders", 1, 500, 50_000, 20_000, 50_000, 200_000));
    assertThat(figures.brokers().getFirst().recordsIn()).isEqualTo(500);
    assertThat(figures.brokers().getFirst().diskPercent()).isEqualTo(75);
    assertThat(figures.groups().getFirst().recordsOut()).isEqualTo(200);
    assertThat(figures.groups().getFirst().lag()).isEqualTo(1_100);
  }

  @Test
  void whatRetentionDeletesIsGrowthButNotTraffic() {
    Sample before = sample(10, new Extent(1, 0L, 1_000L, 100_000L), 0);
    Sample now = sample(11, new Extent(1, 900L, 1_100L, 20_000L), 0);

    Figures.Topic topic = Rates.between(before, now, Instant.EPOCH).topics().getFirst();

    assertThat(topic.growth()).isEqualTo(-80_000);
    assertThat(topic.bytesIn()).as("100 records of 100 bytes").isEqualTo(10_000);
  }

  @Test
  void oneLookAloneHasNoRates() {
    Sample now = sample(10, new Extent(1, 0L, 1_000L, 100_000L), 0);

    Map<String, Object> json = Rates.between(null, now, Instant.EPOCH).toJson();

    assertThat(String.valueOf(json.get("topics")))
        .contains("records_in_per_second=null", "bytes=100000");
  }

  private static Sample sample(long seconds, Extent extent, long committed) {
    var group = GroupSnapshot.empty("billing", GroupType.CLASSIC, Map.of(ORDERS, committed));
    var progress = group.progress(Map.of(ORDERS, new LogRange(extent.start(), extent.end())));
    return new Sample(
        seconds * SECOND_NS,
        seconds * SECOND_NS,
        null,
        List.of(
            new Sample.Broker(
                new ClusterHealth.Broker(1, "b:9092", "", "open", 1, 1, 1, 5, 0),
                new Volume(400, 100),
                1.0)),
        Map.of(ORDERS, extent),
        List.of(new Sample.Group(group, progress, null)),
        0,
        true,
        null,
        List.of(),
        true);
  }
}
