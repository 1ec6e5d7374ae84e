package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.ORDERS;

import io.millrace.simulation.client.Requests;
import io.millrace.simulation.link.Site;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// A group member at a fixed position in `orders`, in a cluster of one node.
record SiteMember(Site site, String group, String id, int epoch, long position) {
  static SiteMember join(Site site, String group, long position) {
    var request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("member")
            .setRebalanceTimeoutMs(60_000)
            .setSubscribedTopicNames(List.of(ORDERS.topic()))
            .setTopicPartitions(List.of());
    var joined = (ConsumerGroupHeartbeatResponseData) site.send(request);
    return new SiteMember(site, group, joined.memberId(), joined.memberEpoch(), position);
  }

  /// As a static member.
  static SiteMember joinClassic(Site site, String group, long position) {
    return joinClassic(site, group, position, "plain", new byte[0]);
  }

  /// The same with a consumer's subscription. Its session lasts a minute without heartbeats.
  static SiteMember subscribe(Site site, String group, long position) {
    var subscription = new ConsumerPartitionAssignor.Subscription(List.of(ORDERS.topic()));
    return joinClassic(
        site,
        group,
        position,
        ConsumerProtocol.PROTOCOL_TYPE,
        Utils.toArray(ConsumerProtocol.serializeSubscription(subscription)));
  }

  private static SiteMember joinClassic(
      Site site, String group, long position, String protocolType, byte[] metadata) {
    var request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setGroupInstanceId("instance")
            .setProtocolType(protocolType)
            .setSessionTimeoutMs(60_000)
            .setRebalanceTimeoutMs(60_000);
    request
        .protocols()
        .add(
            new JoinGroupRequestData.JoinGroupRequestProtocol()
                .setName("range")
                .setMetadata(metadata));
    var joined = (JoinGroupResponseData) site.send(request);
    site.send(
        new SyncGroupRequestData()
            .setGroupId(group)
            .setMemberId(joined.memberId())
            .setGenerationId(joined.generationId())
            .setProtocolType(joined.protocolType())
            .setProtocolName(joined.protocolName()));
    return new SiteMember(site, group, joined.memberId(), joined.generationId(), position);
  }

  Errors commit() {
    var request =
        Requests.commit(group, site.topicId(ORDERS.topic()), 0, position)
            .setMemberId(id)
            .setGenerationIdOrMemberEpoch(epoch);
    return Requests.error(site.send(request));
  }
}
