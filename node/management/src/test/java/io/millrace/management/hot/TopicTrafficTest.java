package io.millrace.management.hot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicTrafficTest {

  private static PartitionTraffic partition(int index, long bytesIn) {
    return new PartitionTraffic(index, bytesIn, 2 * bytesIn, 0, 0, List.of());
  }

  @Test
  void figuresComeThroughAnAnswer() {
    PartitionTraffic full =
        new PartitionTraffic(
            1,
            900_000,
            1_000_000,
            800_000,
            2,
            List.of(
                new KeyTraffic(RecordKey.of("DFW"), 500),
                new KeyTraffic(RecordKey.of("a/b"), 400)));
    TopicTraffic topic = new TopicTraffic("flights", 3, List.of(partition(0, 100_000), full));
    Map<String, String> entries = new LinkedHashMap<>();
    topic.addTo(entries);

    assertThat(entries)
        .containsEntry("flights/1/key/a%2Fb", "400")
        .containsEntry("flights/partitions", "3");
    entries.put("flights/1/colour", "5");
    assertThat(TopicTraffic.read(entries)).containsExactly(Map.entry("flights", topic));
    assertThatThrownBy(() -> TopicTraffic.read(Map.of("flights/1/in", "many")))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aPartitionIsHotAboveOneAndAHalfTimesTheEvenShare() {
    TopicTraffic topic =
        new TopicTraffic(
                "t",
                4,
                List.of(partition(0, 100_000), partition(1, 100_000), partition(2, 300_000)))
            .with(new TopicTraffic("t", 4, List.of(partition(3, 100_000))));

    assertThat(topic.evenBytes()).isEqualTo(150_000);
    assertThat(topic.hot()).extracting(PartitionTraffic::partition).containsExactly(2);
  }

  @Test
  void aFewBatchesMakeNoPartitionHot() {
    TopicTraffic quiet = new TopicTraffic("t", 2, List.of(partition(0, 100), partition(1, 0)));
    TopicTraffic single = new TopicTraffic("t", 1, List.of(partition(0, 10_000_000)));

    assertThat(quiet.hot()).isEmpty();
    assertThat(single.hot()).isEmpty();
  }
}
