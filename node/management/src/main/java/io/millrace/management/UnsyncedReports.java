package io.millrace.management;

import io.millrace.admin.report.UnsyncedBrokers;
import io.millrace.config.ConfigView;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.config.Capability;
import io.millrace.spi.management.OperationRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.Replicas;

/// Serves `unsynced-brokers`. This node's static settings stand in for those of the other brokers.
public record UnsyncedReports(ConfigView configs, Supplier<MetadataImage> image) {

  public void register(OperationRegistry registry) {
    registry.read(
        UnsyncedBrokers.OPERATION,
        (_, _) -> CompletableFuture.completedFuture(new UnsyncedBrokers(brokers())));
  }

  List<Integer> brokers() {
    MetadataImage now = image.get();
    return now.cluster().brokers().values().stream()
        .filter(broker -> !Capability.SYNCED_WRITES.isIn(broker))
        .map(BrokerRegistration::id)
        .filter(id -> now.topics().topicsById().values().stream().anyMatch(it -> lacksSync(it, id)))
        .sorted()
        .toList();
  }

  private boolean lacksSync(TopicImage topic, int broker) {
    if (topic.partitions().values().stream()
        .noneMatch(it -> Replicas.contains(it.replicas, broker))) {
      return false;
    }
    LogConfig config = configs.logConfig(topic.name());
    return config.syncsBeforeAck() && !config.flushesEachAppend();
  }
}
