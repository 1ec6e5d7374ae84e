package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MillraceClusterTest {
  @RegisterExtension
  static final MillraceCluster cluster = MillraceCluster.ofNodes(3).withTopic("orders", 2);

  @Test
  void recordsSurviveAKilledNode() throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrapServers());
    var order = new ProducerRecord<>("orders", 1, "key", "value");
    String firstNode = cluster.bootstrapServers().split(",")[0];
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      assertThat(producer.send(order).get().offset()).isZero();

      cluster.kill(1);
      assertThat(listens(firstNode)).isFalse();
      assertThat(producer.send(order).get().offset()).isEqualTo(1);

      cluster.restart(1);
      assertThat(listens(firstNode)).isTrue();
      assertThat(producer.send(order).get().offset()).isEqualTo(2);
    }
  }

  @Test
  void aClusterWithoutJUnitStartsOnFirstUseAndEndsWhenClosed() {
    String address;
    try (var single = MillraceCluster.ofNodes(1)) {
      address = single.bootstrapServers();
      assertThat(listens(address)).isTrue();
    }
    assertThat(listens(address)).isFalse();
  }

  @Test
  void anInvalidSettingIsNamed() {
    var invalid = MillraceCluster.ofNodes(1).withSetting("num.partitions", "many");

    assertThatThrownBy(invalid::bootstrapServers).hasMessageContaining("num.partitions");
  }

  @Test
  void aRunningClusterRejectsNewSettings() {
    assertThatThrownBy(() -> cluster.withSetting("num.partitions", "2"))
        .hasMessageContaining("already started");
  }

  private static boolean listens(String address) {
    String[] parts = address.split(":");
    try (var _ = new Socket(parts[0], Integer.parseInt(parts[1]))) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
