package io.millrace.simulation.client.group;

import io.millrace.simulation.client.Requests;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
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
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A member by the classic protocol, with eager rebalancing: out → joining → syncing → looking up
/// offsets → stable, and back to joining whenever the group rebalances. The group's leader gives
/// the partitions out in turn.
final class ClassicMember extends GroupMember {

  private static final int SESSION_MS = 3_000;
  private static final long JOIN_NANOS = 8_000_000_000L;
  private static final String STRATEGY = "in-turn";
  private static final Membership NOBODY = new Membership("", -1);

  private Membership member = NOBODY;
  private boolean stable;

  ClassicMember(Parts parts) {
    super(parts);
  }

  @Override
  void joinAnew() {
    member = NOBODY;
    rejoin();
  }

  @Override
  Membership membership() {
    return member;
  }

  @Override
  ApiMessage goodbye() {
    return new LeaveGroupRequestData()
        .setGroupId(group)
        .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(member.id())));
  }

  @Override
  boolean isStable() {
    return stable;
  }

  @Override
  public String toString() {
    return String.format(
        "%s %s as '%s' in generation %d, reads %s, last answer %s",
        cluster.name(),
        !isIn() ? "out" : stable ? "stable" : "rebalancing",
        member.id(),
        member.generation(),
        work,
        coordinator);
  }

  // Joining.

  private void rejoin() {
    stable = false;
    endRound();
    cluster.refresh(List.of(topic), _ -> {});
    JoinGroupRequestData.JoinGroupRequestProtocolCollection protocols =
        new JoinGroupRequestData.JoinGroupRequestProtocolCollection();
    protocols.add(
        new JoinGroupRequestData.JoinGroupRequestProtocol()
            .setName(STRATEGY)
            .setMetadata(
                Utils.toArray(
                    ConsumerProtocol.serializeSubscription(
                        new ConsumerPartitionAssignor.Subscription(List.of(topic))))));
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setSessionTimeoutMs(SESSION_MS)
            .setRebalanceTimeoutMs(REBALANCE_MS)
            .setMemberId(member.id())
            .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
            .setProtocols(protocols);
    coordinator.send(ApiKeys.JOIN_GROUP, request, JOIN_NANOS, inRound(this::onJoined));
  }

  private void onJoined(@Nullable ApiMessage answer) {
    if (!(answer instanceof JoinGroupResponseData joined)) {
      rejoinLater();
      return;
    }
    Errors error = Errors.forCode(joined.errorCode());
    switch (error) {
      case NONE -> {
        member = new Membership(joined.memberId(), joined.generationId());
        sync(joined);
      }
      case MEMBER_ID_REQUIRED -> {
        member = new Membership(joined.memberId(), -1);
        rejoin();
      }
      default -> recover("JoinGroup", error);
    }
  }

  private void sync(JoinGroupResponseData joined) {
    SyncGroupRequestData request =
        new SyncGroupRequestData()
            .setGroupId(group)
            .setMemberId(member.id())
            .setGenerationId(member.generation())
            .setProtocolType(joined.protocolType())
            .setProtocolName(joined.protocolName())
            .setAssignments(joined.leader().equals(joined.memberId()) ? assign(joined) : List.of());
    coordinator.send(ApiKeys.SYNC_GROUP, request, JOIN_NANOS, inRound(this::onSynced));
  }

  private List<SyncGroupRequestData.SyncGroupRequestAssignment> assign(
      JoinGroupResponseData joined) {
    Map<String, List<TopicPartition>> shares = new TreeMap<>();
    joined.members().forEach(one -> shares.put(one.memberId(), new ArrayList<>()));
    List<List<TopicPartition>> turns = List.copyOf(shares.values());
    for (int i = 0; i < cluster.partitions(topic); i++) {
      turns.get(i % turns.size()).add(new TopicPartition(topic, i));
    }
    List<SyncGroupRequestData.SyncGroupRequestAssignment> assignments = new ArrayList<>();
    shares.forEach((id, share) ->
        assignments.add(
            new SyncGroupRequestData.SyncGroupRequestAssignment()
                .setMemberId(id)
                .setAssignment(
                    Utils.toArray(
                        ConsumerProtocol.serializeAssignment(
                            new ConsumerPartitionAssignor.Assignment(share))))));
    return assignments;
  }

  private void onSynced(@Nullable ApiMessage answer) {
    if (!(answer instanceof SyncGroupResponseData synced)) {
      rejoinLater();
      return;
    }
    Errors error = Errors.forCode(synced.errorCode());
    if (error != Errors.NONE) {
      recover("SyncGroup", error);
      return;
    }
    TreeSet<TopicPartition> share = new TreeSet<>(Requests.BY_NAME);
    share.addAll(
        ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(synced.assignment())).partitions());
    share.forEach(partition -> ledger.owned(member.id(), member.generation(), partition));
    beat();
    takeShare(share);
  }

  private void takeShare(TreeSet<TopicPartition> share) {
    take(
        share,
        error -> {
          if (error == Errors.NONE) {
            stable = true;
            commit();
          } else if (error == Errors.NETWORK_EXCEPTION
              || error == Errors.UNSTABLE_OFFSET_COMMIT
              || coordinator.isGone(error)) {
            retry(() -> takeShare(share));
          } else {
            recover("OffsetFetch", error);
          }
        });
  }

  // Being a member.

  private void beat() {
    HeartbeatRequestData request =
        new HeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(member.id())
            .setGenerationId(member.generation());
    coordinator.send(ApiKeys.HEARTBEAT, request, REQUEST_NANOS, inRound(this::onBeat));
  }

  private void onBeat(@Nullable ApiMessage answer) {
    Errors error =
        answer instanceof HeartbeatResponseData data
            ? Errors.forCode(data.errorCode())
            : Errors.NETWORK_EXCEPTION;
    if (error == Errors.REBALANCE_IN_PROGRESS) {
      // Eager: what was read is committed, then everything is given up.
      work.commit(member, inRound(_ -> rejoin()));
    } else if (error == Errors.NONE
        || error == Errors.NETWORK_EXCEPTION
        || coordinator.isGone(error)) {
      afterInterval(this::beat);
    } else {
      recover("Heartbeat", error);
    }
  }

  private void commit() {
    work.commit(member, inRound(this::onCommitted));
  }

  private void onCommitted(Errors error) {
    if (error == Errors.NONE
        || error == Errors.NETWORK_EXCEPTION
        || error == Errors.REBALANCE_IN_PROGRESS
        || coordinator.isGone(error)) {
      afterInterval(this::commit);
    } else if (isExpired(error)) {
      recover("OffsetCommit", Errors.UNKNOWN_MEMBER_ID);
    } else {
      recover("OffsetCommit", error);
    }
  }

  private void recover(String what, Errors error) {
    switch (error) {
      case UNKNOWN_MEMBER_ID -> member = NOBODY;
      case ILLEGAL_GENERATION, FENCED_INSTANCE_ID, REBALANCE_IN_PROGRESS -> {}
      default -> requireCoordinatorGone(what, error);
    }
    rejoinLater();
  }

  private void rejoinLater() {
    stable = false;
    endRound();
    retry(this::rejoin);
  }
}
