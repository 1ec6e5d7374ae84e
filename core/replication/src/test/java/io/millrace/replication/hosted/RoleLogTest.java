package io.millrace.replication.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.state.RoleChange;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// How many changes fit into one line.
class RoleLogTest {

  @Test
  void manyPartitionsAreNamedByTopicAndRange() {
    List<RoleChange> changes =
        Stream.concat(
                IntStream.of(7, 0, 2, 1, 9, 8).mapToObj(index -> change("orders", index)),
                Stream.of(change("audit", 3)))
            .toList();
    assertThat(RoleLog.inOneLine(changes))
        .isEqualTo(
            "7 partitions become leader in epochs 0 to 9, broker 1 is elected:"
                + " audit 3, orders 0-2 7-9");
  }

  @Test
  void theLineEndsBeforeItNamesThousandsOfTopics() {
    List<RoleChange> changes =
        IntStream.range(100, 1_100).mapToObj(topic -> change("t" + topic, 0)).toList();
    assertThat(RoleLog.inOneLine(changes))
        .contains("in epoch 0, broker 1 is elected: t100 0, t1000 0")
        .endsWith("and 950 more topics");
  }

  private static RoleChange change(String topic, int index) {
    return new RoleChange(
        new TopicPartition(topic, index),
        "follower of broker 1",
        "leader",
        index,
        10,
        "broker 1 is elected");
  }
}
