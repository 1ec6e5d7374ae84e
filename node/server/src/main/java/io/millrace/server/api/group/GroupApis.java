package io.millrace.server.api.group;

import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.Clock;
import io.millrace.security.Authorization;
import io.millrace.server.api.ClusterView;
import io.millrace.server.api.Forwarder;
import io.millrace.server.api.TopicCreation;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.server.config.ServerConfigs;

/// Fills a broker's table with the APIs of this package.
public final class GroupApis {
  private GroupApis() {}

  /// @param config the node's, with Kafka's keys
  /// @param creation makes the offsets topic when a group is first looked for
  /// @param transactions the partition that a transactional id belongs to
  /// @param forwarder takes the internal topics of streams groups to the controller
  public static void addToBroker(
      ApiTable.Builder apis,
      GroupCoordinator coordinator,
      ClusterView cluster,
      Authorization authorization,
      AbstractConfig config,
      TopicCreation creation,
      Forwarder forwarder,
      Function<String, TopicPartition> transactions,
      Clock clock) {
    Groups groups = Groups.of(coordinator, cluster, authorization, config);
    StreamsTopics streamsTopics =
        new StreamsTopics(forwarder, clock, config.getInt(ServerConfigs.REQUEST_TIMEOUT_MS_CONFIG));
    int streamsHeartbeatMs =
        config.getInt(GroupCoordinatorConfig.STREAMS_GROUP_HEARTBEAT_INTERVAL_MS_CONFIG);
    var classic = new ClassicGroupHandlers(groups);
    var consumers = new ConsumerGroupHandlers(groups);
    var streams = new StreamsDescriptionHandlers(groups);
    var admin = new GroupAdminHandlers(groups);
    apis.serve(ApiKeys.FIND_COORDINATOR, new FindCoordinatorHandler(groups, creation, transactions))
        .serve(ApiKeys.JOIN_GROUP, classic::join)
        .serve(ApiKeys.SYNC_GROUP, classic::sync)
        .serve(ApiKeys.HEARTBEAT, classic::heartbeat)
        .serve(ApiKeys.LEAVE_GROUP, classic::leave)
        .serve(ApiKeys.OFFSET_COMMIT, new OffsetCommitHandler(groups))
        .serve(ApiKeys.OFFSET_FETCH, new OffsetFetchHandler(groups))
        .serve(ApiKeys.OFFSET_DELETE, new OffsetDeleteHandler(groups))
        .serve(ApiKeys.LIST_GROUPS, admin::list)
        .serve(ApiKeys.DESCRIBE_GROUPS, classic::describe)
        .serve(ApiKeys.DELETE_GROUPS, admin::delete)
        .serve(ApiKeys.CONSUMER_GROUP_HEARTBEAT, consumers::heartbeat)
        .serve(ApiKeys.CONSUMER_GROUP_DESCRIBE, consumers::describe)
        .serve(
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            new StreamsGroupHeartbeatHandler(groups, streamsTopics, streamsHeartbeatMs))
        .serve(ApiKeys.STREAMS_GROUP_DESCRIBE, streams::describe)
        .serve(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, streams::update);
    ShareGroupHandlers shares = new ShareGroupHandlers(groups, creation);
    ShareOffsetHandlers offsets = new ShareOffsetHandlers(groups, shares);
    apis.serve(ApiKeys.SHARE_GROUP_HEARTBEAT, shares::heartbeat)
        .serve(ApiKeys.SHARE_GROUP_DESCRIBE, shares::describe)
        .serve(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, offsets::describe)
        .serve(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, offsets::alter)
        .serve(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, offsets::delete);
  }
}
