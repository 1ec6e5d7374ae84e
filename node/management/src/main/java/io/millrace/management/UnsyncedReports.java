package io.millrace.management;

import static java.util.Comparator.comparingInt;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toList;

import io.millrace.admin.report.UnsyncedBrokers;
import io.millrace.config.ConfigView;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.broker.BrokerIdentity;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.Capability;
import io.millrace.spi.management.OperationRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.Replicas;

/// Serves `unsynced-brokers`. This node's static flush settings stand in for the other brokers'.
public record UnsyncedReports(ConfigView configs, Supplier<MetadataImage> image) {

  public void register(OperationRegistry registry) {
    registry.read(UnsyncedBrokers.OPERATION, (_, _) -> CompletableFuture.completedFuture(report()));
  }

  UnsyncedBrokers report() {
    MetadataImage now = image.get();
    Map<Boolean, List<Integer>> byCaching =
        now.cluster().brokers().values().stream()
            .filter(Capability.SYNCED_WRITES::isIn)
            .sorted(comparingInt(BrokerRegistration::id))
            .collect(
                partitioningBy(this::cachesByDefault, mapping(BrokerRegistration::id, toList())));
    return new UnsyncedBrokers(
        olderBrokers(now),
        byCaching.getOrDefault(true, List.of()),
        byCaching.getOrDefault(false, List.of()));
  }

  private boolean cachesByDefault(BrokerRegistration broker) {
    return Stream.of(String.valueOf(broker.id()), "")
        .map(name -> configs.stored(new ConfigResource(ConfigResource.Type.BROKER, name)))
        .filter(settings -> settings.containsKey(LogConfig.WRITE_CACHING))
        .findFirst()
        .map(AddedTopicSettings::cachesWrites)
        .orElseGet(() -> BrokerIdentity.writeCaching(broker));
  }

  private List<Integer> olderBrokers(MetadataImage now) {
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
