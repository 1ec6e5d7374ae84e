package io.millrace.benchmark.floor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.broker.TlsCluster;
import io.millrace.benchmark.failover.Topology;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FloorClusterTest {
  @Test
  void aConsumerClosesWhileItsFetchWaits(@TempDir Path directory) throws IOException {
    try (BrokerUnderTest floor = FloorBroker.prepare(directory);
        BrokerCluster cluster = TlsCluster.of(floor, "tls", 3)) {
      cluster.begin();
      try (var topology = new Topology(cluster.clientSettings(), "orders")) {
        topology.awaitNodes(3);
        topology.createTopic(Map.of(0, List.of(1, 2, 3)));
      }
      Map<String, Object> settings = cluster.clientSettings();
      settings.put("fetch.max.wait.ms", 10_000);
      var consumer =
          new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
      consumer.assign(List.of(new TopicPartition("orders", 0)));

      assertThat(consumer.poll(Duration.ofSeconds(2))).isEmpty();
      assertThatCode(consumer::close).doesNotThrowAnyException();
    }
  }
}
