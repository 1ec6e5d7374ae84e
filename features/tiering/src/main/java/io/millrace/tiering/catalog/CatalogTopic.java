package io.millrace.tiering.catalog;

import io.millrace.log.config.LogConfig;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;

/// How `__remote_log_metadata` is created, by `rlmm.config.remote.log.metadata.topic.*`.
///
/// @param replicas empty where the size of the cluster decides
public record CatalogTopic(int partitions, Optional<Short> replicas, int minInSyncReplicas) {

  private static final int USUAL_REPLICAS = 3;

  /// Kafka's defaults.
  public static final CatalogTopic USUAL = new CatalogTopic(50, Optional.empty(), 2);

  /// @throws org.apache.kafka.common.config.ConfigException where a value is no positive number
  public static CatalogTopic of(AbstractConfig node) {
    String prefix =
        new RemoteLogManagerConfig(node).remoteLogMetadataManagerPrefix()
            + "remote.log.metadata.topic.";
    return new CatalogTopic(
        number(node, prefix + "num.partitions").orElse(USUAL.partitions),
        number(node, prefix + "replication.factor").map(Integer::shortValue),
        number(node, prefix + "min.isr").orElse(USUAL.minInSyncReplicas));
  }

  private static Optional<Integer> number(AbstractConfig node, String key) {
    Optional<Integer> value =
        Optional.ofNullable(
            (Integer) ConfigDef.parseType(key, node.originals().get(key), ConfigDef.Type.INT));
    value.ifPresent(number -> ConfigDef.Range.between(1, Short.MAX_VALUE).ensureValid(key, number));
    return value;
  }

  /// In a cluster of so many brokers.
  public short replicasAmong(int brokers) {
    return replicas.orElse((short) Math.clamp(brokers, 1, USUAL_REPLICAS));
  }

  /// Records are synced before they count, since local segments are deleted on their word.
  public Map<String, String> settings(short replicationFactor) {
    return new TreeMap<>(
        Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
            TopicConfig.RETENTION_MS_CONFIG, "-1",
            TopicConfig.RETENTION_BYTES_CONFIG, "-1",
            TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
                Integer.toString(LogConfig.DEFAULTS.maxMessageBytes()),
            TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG, "1",
            TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false",
            TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
                Integer.toString(Math.min(minInSyncReplicas, replicationFactor))));
  }
}
