package io.millrace.toolkit.reassign;

import io.millrace.admin.balance.Layout;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// The replication settings of topics, by name. Topics that were deleted meanwhile, or whose
/// settings the user may not describe, are missing.
public record TopicPolicies(
    Map<String, Integer> minInSync,
    Map<String, Integer> minRacks,
    Map<String, String> leaderRegions,
    Set<String> tiered) {
  /// A response has all settings of each topic.
  private static final int TOPICS_PER_REQUEST = 500;

  public static TopicPolicies describe(Admin admin, Collection<String> topics) {
    List<ConfigResource> wanted =
        topics.stream().map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name)).toList();
    var found =
        new TopicPolicies(new HashMap<>(), new HashMap<>(), new HashMap<>(), new HashSet<>());
    for (int from = 0; from < wanted.size(); from += TOPICS_PER_REQUEST) {
      List<ConfigResource> batch =
          wanted.subList(from, Math.min(wanted.size(), from + TOPICS_PER_REQUEST));
      var responses = admin.describeConfigs(batch).values();
      for (ConfigResource topic : batch) {
        try {
          found.add(topic.name(), Failures.await("settings of " + topic.name(), responses, topic));
        } catch (CommandFailure e) {
          if (!(e.getCause() instanceof UnknownTopicOrPartitionException)
              && !(e.getCause() instanceof AuthorizationException)) {
            throw e;
          }
        }
      }
    }
    return found;
  }

  /// Adds the settings that a plan depends on.
  public Layout applyTo(Layout layout) {
    return layout.withTopicSettings(leaderRegions, tiered);
  }

  private void add(String topic, Config config) {
    Map<String, String> values = new HashMap<>();
    config.entries().forEach(entry -> values.put(entry.name(), entry.value()));
    if (values.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG) instanceof String value) {
      minInSync.put(topic, Integer.parseInt(value));
    }
    if (Boolean.parseBoolean(values.get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG))) {
      tiered.add(topic);
    }
    RegionSettings regions = RegionSettings.of(values);
    minRacks.put(topic, regions.minInSyncRacks());
    if (regions.preferredLeaderRegion() instanceof String region) {
      leaderRegions.put(topic, region);
    }
  }
}
