package io.millrace.cli.topic;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.Observation;
import io.millrace.admin.health.Observations;
import io.millrace.admin.report.UnsyncedBrokers;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.config.AddedTopicSettings;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.TopicConfig;

/// Whether all replicas of a topic are known to sync a record before it is acknowledged.
///
/// @param text for people
record TopicDurability(boolean syncsBeforeAck, String text) {
  private static final int TIMEOUT_MS = 10_000;
  private static final TopicDurability SYNCED = new TopicDurability(true, "yes");
  private static final String CACHING = LogConfig.WRITE_CACHING + "=true";
  private static final TopicDurability CACHED = new TopicDurability(false, "no (" + CACHING + ")");

  /// Blocks.
  static Observation<UnsyncedBrokers> unsyncedBrokers(Admin admin) {
    return Observations.await(
        new ManagementClient(admin, TIMEOUT_MS)
            .read(UnsyncedBrokers.OPERATION, new NoParameters()));
  }

  static TopicDurability of(
      TopicDescription topic, Config settings, Observation<UnsyncedBrokers> unsynced) {
    LogConfig config = LogConfig.DEFAULTS;
    for (String key :
        List.of(LogConfig.WRITE_CACHING, TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG)) {
      if (settings.get(key) instanceof ConfigEntry entry && entry.value() instanceof String value) {
        config = config.with(key, value);
      }
    }
    if (config.flushesEachAppend()) {
      return SYNCED;
    }
    // The settings show the default of the broker that responded, which other brokers may not
    // share.
    boolean followsBrokers =
        !AddedTopicSettings.alwaysSyncs(topic.name())
            && !(settings.get(LogConfig.WRITE_CACHING) instanceof ConfigEntry entry
                && entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG);
    if (followsBrokers && unsynced instanceof Observation.Known<UnsyncedBrokers>(var all)) {
      List<Integer> caching = replicasOn(topic, all.caching());
      if (caching.isEmpty()) {
        return ofOlderReplicas(topic, all);
      }
      return replicasOn(topic, all.syncing()).isEmpty() ? CACHED : notOn(caching, CACHING);
    }
    if (!config.syncsBeforeAck()) {
      return CACHED;
    }
    return switch (unsynced) {
      case Observation.Known<UnsyncedBrokers>(UnsyncedBrokers all) -> ofOlderReplicas(topic, all);
      case Observation.Unknown<UnsyncedBrokers>(String reason) ->
          new TopicDurability(
              false,
              reason.equals(Observations.UNSUPPORTED)
                  ? "not on at least one broker (" + UnsyncedBrokers.VERSIONS + ")"
                  : "unknown (" + reason + ")");
    };
  }

  private static TopicDurability ofOlderReplicas(TopicDescription topic, UnsyncedBrokers unsynced) {
    List<Integer> brokers = replicasOn(topic, unsynced.brokers());
    return brokers.isEmpty() ? SYNCED : notOn(brokers, UnsyncedBrokers.VERSIONS);
  }

  private static TopicDurability notOn(List<Integer> brokers, String cause) {
    return new TopicDurability(false, "not on brokers " + brokers + " (" + cause + ")");
  }

  private static List<Integer> replicasOn(TopicDescription topic, List<Integer> brokers) {
    return topic.partitions().stream()
        .flatMap(partition -> partition.replicas().stream())
        .map(Node::id)
        .filter(brokers::contains)
        .distinct()
        .sorted()
        .toList();
  }
}
