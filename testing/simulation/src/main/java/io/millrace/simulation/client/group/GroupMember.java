package io.millrace.simulation.client.group;

import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.Requests;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.utils.Utils;

/// The membership of one process in a consumer group, by the classic protocol with eager
/// rebalancing or by KIP-848. It has one request outstanding at a time, and rejoins whenever it is
/// removed.
public final class GroupMember {
  private static final int REBALANCE_MS = 3_000;
  private static final long REQUEST_NANOS = 3_000_000_000L;
  private static final long JOIN_NANOS = 8_000_000_000L;

  /// The errors of a member that is out of date. A group without members and offsets may expire.
  private static final Set<Errors> OUTDATED =
      EnumSet.of(
          Errors.REBALANCE_IN_PROGRESS,
          Errors.ILLEGAL_GENERATION,
          Errors.UNKNOWN_MEMBER_ID,
          Errors.FENCED_MEMBER_EPOCH,
          Errors.STALE_MEMBER_EPOCH,
          Errors.GROUP_ID_NOT_FOUND);

  public interface Listener {
    /// The member's partitions, after each heartbeat; none while it rejoins.
    void onAssignment(Membership member, Set<Integer> partitions);

    /// Whether the work on a revoked partition has not ended yet.
    boolean isRevoking();
  }

  private final ClusterClient cluster;
  private final CoordinatorLink coordinator;
  private final String group;
  private final String topic;
  private final boolean classic;
  private final int sessionMs;
  private final Listener listener;
  private Membership member = GroupOffsets.NOBODY;
  private Set<Integer> assigned = Set.of();
  private boolean left;

  /// @param cluster has connections of its own, since a JoinGroup blocks one
  public GroupMember(
      ClusterClient cluster,
      String group,
      String topic,
      boolean classic,
      int sessionMs,
      Listener listener) {
    this.cluster = cluster;
    this.coordinator = new CoordinatorLink(cluster, group);
    this.group = group;
    this.topic = topic;
    this.classic = classic;
    this.sessionMs = sessionMs;
    this.listener = listener;
  }

  /// The coordinator that has accepted the member.
  public CoordinatorLink coordinator() {
    return coordinator;
  }

  public void join() {
    assign(Set.of());
    cluster.awaitTopic(topic, classic ? this::joinGroup : this::joinAtEpochZero);
  }

  public void leave(Runnable then) {
    ApiMessage request =
        classic
            ? new LeaveGroupRequestData()
                .setGroupId(group)
                .setMembers(
                    List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(member.id())))
            : consumerHeartbeat()
                .setMemberEpoch(ConsumerGroupHeartbeatRequest.LEAVE_GROUP_MEMBER_EPOCH);
    left = true;
    assign(Set.of());
    coordinator.send(ApiKeys.forId(request.apiKey()), request, REQUEST_NANOS, _ -> then.run());
  }

  /// Fails the run on an error that no member should get.
  ///
  /// @return whether the same request may succeed later
  public boolean isTransient(Errors error) {
    if (OUTDATED.contains(error)) {
      return false;
    }
    if (coordinator.isGone(error) || error.exception() instanceof RetriableException) {
      return true;
    }
    if (!cluster.expected().allowsRefusal(error)) {
      throw EveryRequestAnswered.refused(cluster.name(), coordinator);
    }
    return false;
  }

  private void assign(Set<Integer> partitions) {
    assigned = partitions;
    listener.onAssignment(member, partitions);
  }

  /// @param retry follows a transient error
  private <T extends ApiMessage> void send(
      ApiMessage request, Class<T> type, Consumer<T> then, Runnable retry) {
    if (left) {
      return;
    }
    ApiKeys api = ApiKeys.forId(request.apiKey());
    coordinator.send(
        api,
        request,
        api == ApiKeys.JOIN_GROUP || api == ApiKeys.SYNC_GROUP ? JOIN_NANOS : REQUEST_NANOS,
        response -> {
          Errors error = Requests.error(response);
          if (left) {
            return;
          }
          if (error == Errors.NONE || error == Errors.MEMBER_ID_REQUIRED) {
            then.accept(type.cast(response));
          } else if (isTransient(error)) {
            cluster.later(retry);
          } else {
            if (error == Errors.UNKNOWN_MEMBER_ID) {
              member = GroupOffsets.NOBODY;
            }
            assign(Set.of());
            cluster.later(this::join);
          }
        });
  }

  private void afterInterval(Runnable heartbeat) {
    cluster.loop().schedule(sessionMs * 1_000_000L / 8, heartbeat);
  }

  // The classic protocol.

  private void joinGroup() {
    var subscription = new ConsumerPartitionAssignor.Subscription(List.of(topic));
    var request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setSessionTimeoutMs(sessionMs)
            .setRebalanceTimeoutMs(REBALANCE_MS)
            .setMemberId(member.id())
            .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE);
    request
        .protocols()
        .add(
            new JoinGroupRequestData.JoinGroupRequestProtocol()
                .setName("round-robin")
                .setMetadata(Utils.toArray(ConsumerProtocol.serializeSubscription(subscription))));
    send(request, JoinGroupResponseData.class, this::sync, this::join);
  }

  private void sync(JoinGroupResponseData joined) {
    member = new Membership(joined.memberId(), joined.generationId());
    if (joined.errorCode() == Errors.MEMBER_ID_REQUIRED.code()) {
      joinGroup();
      return;
    }
    var request =
        new SyncGroupRequestData()
            .setGroupId(group)
            .setMemberId(member.id())
            .setGenerationId(member.generation())
            .setProtocolType(joined.protocolType())
            .setProtocolName(joined.protocolName());
    // Only the leader is sent the members. Each generation moves all partitions.
    int count = joined.members().size();
    for (int i = 0; i < count; i++) {
      List<TopicPartition> share = new ArrayList<>();
      for (int index = (i + member.generation()) % count;
          index < cluster.partitions(topic);
          index += count) {
        share.add(new TopicPartition(topic, index));
      }
      request
          .assignments()
          .add(
              new SyncGroupRequestData.SyncGroupRequestAssignment()
                  .setMemberId(joined.members().get(i).memberId())
                  .setAssignment(
                      Utils.toArray(
                          ConsumerProtocol.serializeAssignment(
                              new ConsumerPartitionAssignor.Assignment(share)))));
    }
    send(request, SyncGroupResponseData.class, this::onSynced, this::join);
  }

  private void onSynced(SyncGroupResponseData synced) {
    Set<Integer> share = new TreeSet<>();
    ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(synced.assignment()))
        .partitions()
        .forEach(partition -> share.add(partition.partition()));
    onClassicAssignment(share);
  }

  private void onClassicAssignment(Set<Integer> share) {
    assign(share);
    afterInterval(this::sendClassicHeartbeat);
  }

  private void sendClassicHeartbeat() {
    var request =
        new HeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(member.id())
            .setGenerationId(member.generation());
    send(
        request,
        HeartbeatResponseData.class,
        _ -> onClassicAssignment(assigned),
        this::sendClassicHeartbeat);
  }

  // KIP-848.

  private void joinAtEpochZero() {
    String id = new Uuid(cluster.random().nextLong(), cluster.random().nextLong()).toString();
    member = new Membership(member.id().isEmpty() ? id : member.id(), 0);
    sendConsumerHeartbeat();
  }

  private ConsumerGroupHeartbeatRequestData consumerHeartbeat() {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(member.id())
        .setMemberEpoch(member.generation());
  }

  /// The coordinator reassigns a revoked partition once a heartbeat lists the owned ones without
  /// it.
  private void sendConsumerHeartbeat() {
    var owned =
        new ConsumerGroupHeartbeatRequestData.TopicPartitions()
            .setTopicId(cluster.topicId(topic))
            .setPartitions(List.copyOf(assigned));
    var request =
        consumerHeartbeat()
            .setRebalanceTimeoutMs(REBALANCE_MS)
            .setSubscribedTopicNames(List.of(topic));
    if (member.generation() == 0 || !listener.isRevoking()) {
      request.setTopicPartitions(assigned.isEmpty() ? List.of() : List.of(owned));
    }
    send(
        request,
        ConsumerGroupHeartbeatResponseData.class,
        this::onConsumerHeartbeat,
        this::sendConsumerHeartbeat);
  }

  private void onConsumerHeartbeat(ConsumerGroupHeartbeatResponseData response) {
    member = new Membership(member.id(), response.memberEpoch());
    Set<Integer> target = new TreeSet<>();
    if (response.assignment() == null) {
      target.addAll(assigned);
    } else {
      response.assignment().topicPartitions().forEach(it -> target.addAll(it.partitions()));
    }
    assign(target);
    afterInterval(this::sendConsumerHeartbeat);
  }
}
