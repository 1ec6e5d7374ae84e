package io.millrace.metadata.controller;

import io.millrace.metadata.config.Rack;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.metadata.impairment.LeadershipClaims;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.TopicIdPartition;
import org.apache.kafka.server.config.ReplicationConfigs;

/// Selects the [LeadershipClaims#AFTER_RESTART] that the controller's settings allow. A configured
/// `leader.imbalance.check.interval.seconds` leaves all elections to that periodic check.
final class RestartClaims {
  private final boolean enabled;
  private final Map<String, ?> properties;

  RestartClaims(AbstractConfig config) {
    this.enabled =
        config.getBoolean(ReplicationConfigs.AUTO_LEADER_REBALANCE_ENABLE_CONFIG)
            && !config
                .originals()
                .containsKey(ReplicationConfigs.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS_CONFIG);
    this.properties = config.originals();
  }

  List<TopicIdPartition> allowed(BrokerHeartbeatRequestData request, MetadataImage image) {
    if (!enabled) {
      return List.of();
    }
    return LeadershipClaims.AFTER_RESTART.in(request).stream()
        .filter(id -> isInLeaderRegion(request.brokerId(), id, image))
        .toList();
  }

  /// The order of the replicas may not reflect a new `preferred.leader.region` yet.
  private boolean isInLeaderRegion(int broker, TopicIdPartition id, MetadataImage image) {
    TopicImage topic = image.topics().getTopic(id.topicId());
    if (topic == null) {
      return false;
    }
    String region =
        RegionSettings.ofTopic(image.configs(), topic.name(), properties).preferredLeaderRegion();
    return region == null || region.equals(Rack.regionOfBroker(image.cluster().broker(broker)));
  }
}
