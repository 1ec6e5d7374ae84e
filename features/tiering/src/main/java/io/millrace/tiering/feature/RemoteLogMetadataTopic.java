package io.millrace.tiering.feature;

import io.millrace.spi.InternalTopic;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.CatalogTopic;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;

/// The topic that lists all remote segments.
final class RemoteLogMetadataTopic implements InternalTopic {

  @Override
  public String name() {
    return Catalog.TOPIC;
  }

  @Override
  public CreatableTopic creatable(AbstractConfig values, int brokers) {
    CatalogTopic wanted = CatalogTopic.of(values);
    short replicas = wanted.replicas().orElse(InternalTopic.defaultReplicas(values, brokers));
    CreatableTopic topic =
        new CreatableTopic()
            .setName(name())
            .setNumPartitions(wanted.partitions())
            .setReplicationFactor(replicas);
    new TreeMap<>(wanted.settings(replicas))
        .forEach((key, value) ->
            topic.configs().mustAdd(new CreatableTopicConfig().setName(key).setValue(value)));
    return topic;
  }

  @Override
  public Optional<String> expansionError() {
    return Optional.of("Brokers would no longer find the remote segments that this topic lists.");
  }

  @Override
  public Optional<String> deletionError(AbstractConfig values) {
    return values.getBoolean(TierChecks.ENABLE)
        ? Optional.of("This topic lists all remote segments. Switch tiered storage off first.")
        : Optional.empty();
  }
}
