package io.millrace.management.hot;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.ApiJson;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicTrafficTest {

  private static PartitionTraffic partition(int index, long bytesIn) {
    return new PartitionTraffic(index, bytesIn, 2 * bytesIn, 0, 0, List.of(), 0);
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
                new KeyTraffic(RecordKey.of("DFW"), 500), new KeyTraffic(RecordKey.of("a/b"), 400)),
            0);
    TopicTraffic topic = new TopicTraffic("flights", 3, List.of(partition(0, 100_000), full));
    assertThat(ApiJson.readResponse(TrafficOperations.TOPIC_LOCAL, ApiJson.write(topic)))
        .isEqualTo(topic);
    assertThat(HotTopicsAlias.figures(List.of(topic)))
        .containsEntry("flights/partitions", 3L)
        .containsEntry("flights/1/in", 900_000L)
        .containsEntry("flights/1/key/a%2Fb", 400L);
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
