package io.millrace.acceptance.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Smoke;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;

@Smoke
@OnlyMillrace
class LinkSmokeTest {
  @Test
  void mirrorsATopicWithItsGroupOffsetsAndReverses() {
    try (var east = Linking.node();
        var west = Linking.node()) {
      Linking.startPair(east, west);
      String topic = east.clients().topic("orders", 1);
      Topics.write(east.clients(), topic, "east", 10);
      Topics.commit(east.clients(), "billing", topic, 7);

      assertThat(west.run("link create peer").expectSuccess().out())
          .contains("new -> MIRRORING", topic);
      assertThat(west.run("link status").expectSuccess().out()).isEmpty();
      Linking.execute(west, "create peer");
      Topics.awaitEqual(east.clients(), west.clients(), topic);
      assertThatThrownBy(() -> Topics.write(west.clients(), topic, "rejected", 1))
          .isInstanceOf(PolicyViolationException.class);

      assertThat(Linking.execute(west, "reverse peer")).contains("link peer is PRIMARY");
      assertThat(Topics.committed(west.clients(), "billing"))
          .containsEntry(new TopicPartition(topic, 0), 7L);
      Topics.write(west.clients(), topic, "west", 10);
      Topics.awaitEqual(west.clients(), east.clients(), topic);
      assertThat(Topics.values(east.clients(), topic)).hasSize(20);
    }
  }
}
