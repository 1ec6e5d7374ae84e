package io.millrace.simulation.client.group;

import io.millrace.simulation.client.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A member by the protocol of KIP-848: it tells in heartbeats what it owns and hears what it shall
/// own; what is taken away is committed first, then given up, then told.
final class ConsumerMember extends GroupMember {

  private static final int LEAVE_EPOCH = -1;

  private final TreeSet<TopicPartition> target = new TreeSet<>(Requests.BY_NAME);
  private String id = "";
  private int epoch;
  private boolean reconciling;

  /// Whether the next heartbeat tells everything, as the first one and each after an error do.
  private boolean full;

  ConsumerMember(Parts parts) {
    super(parts);
  }

  @Override
  void joinAnew() {
    id = new Uuid(cluster.random().nextLong(), cluster.random().nextLong()).toString();
    begin();
  }

  /// From epoch 0, owning nothing.
  private void begin() {
    epoch = 0;
    full = true;
    reconciling = false;
    target.clear();
    endRound();
    findTopic();
  }

  /// Its requests name the topic by its id, and the broker that is asked for that may be down.
  private void findTopic() {
    cluster.refresh(
        List.of(topic),
        inRound(_ -> {
          if (cluster.topicId(topic).equals(Uuid.ZERO_UUID)) {
            retry(this::findTopic);
          } else {
            beat();
            commit();
          }
        }));
  }

  @Override
  Membership membership() {
    return new Membership(id, epoch);
  }

  @Override
  ApiMessage goodbye() {
    return heartbeat(LEAVE_EPOCH);
  }

  @Override
  boolean isStable() {
    return epoch > 0 && work.held().equals(List.copyOf(target));
  }

  @Override
  public String toString() {
    return String.format(
        "%s %s as %s in epoch %d, shall own %s, reads %s, last answer %s",
        cluster.name(), isIn() ? "in" : "out", id, epoch, target, work, coordinator);
  }

  // Heartbeats.

  private ConsumerGroupHeartbeatRequestData heartbeat(int memberEpoch) {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(id)
        .setMemberEpoch(memberEpoch);
  }

  private void beat() {
    // As the Java client: until it has all that it was given, it says nothing of what it owns. The
    // coordinator would take what is missing for given back, and give it to somebody else.
    List<TopicPartition> owned = work.held();
    boolean settled = owned.equals(List.copyOf(target));
    ConsumerGroupHeartbeatRequestData request =
        heartbeat(epoch).setTopicPartitions(settled ? owned(owned) : null);
    if (full) {
      request.setRebalanceTimeoutMs(REBALANCE_MS).setSubscribedTopicNames(List.of(topic));
    }
    full = false;
    coordinator.send(
        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
        request,
        REQUEST_NANOS,
        inRound(answer -> {
          if (onBeat(answer)) {
            afterInterval(this::beat);
          }
        }));
  }

  private List<ConsumerGroupHeartbeatRequestData.TopicPartitions> owned(
      List<TopicPartition> partitions) {
    if (partitions.isEmpty()) {
      return List.of();
    }
    return List.of(
        new ConsumerGroupHeartbeatRequestData.TopicPartitions()
            .setTopicId(cluster.topicId(topic))
            .setPartitions(partitions.stream().map(TopicPartition::partition).toList()));
  }

  /// Whether heartbeats go on.
  private boolean onBeat(@Nullable ApiMessage answer) {
    if (!(answer instanceof ConsumerGroupHeartbeatResponseData data)) {
      full = true;
      return true;
    }
    Errors error = Errors.forCode(data.errorCode());
    switch (isExpired(error) ? Errors.UNKNOWN_MEMBER_ID : error) {
      case NONE -> {
        epoch = data.memberEpoch();
        learn(data.assignment());
        target.forEach(partition -> ledger.owned(id, epoch, partition));
        reconcile();
        return true;
      }
      case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH -> {
        begin();
        return false;
      }
      default -> {
        requireCoordinatorGone("ConsumerGroupHeartbeat (" + data.errorMessage() + ")", error);
        full = true;
        return true;
      }
    }
  }

  private void learn(ConsumerGroupHeartbeatResponseData.@Nullable Assignment assignment) {
    if (assignment == null) {
      return;
    }
    target.clear();
    for (ConsumerGroupHeartbeatResponseData.TopicPartitions of : assignment.topicPartitions()) {
      for (int partition : of.partitions()) {
        target.add(new TopicPartition(topic, partition));
      }
    }
  }

  // What is owned follows what shall be.

  private void reconcile() {
    if (reconciling) {
      return;
    }
    List<TopicPartition> lost = new ArrayList<>(work.held());
    lost.removeAll(target);
    if (!lost.isEmpty()) {
      reconciling = true;
      work.commit(
          membership(),
          inRound(_ -> {
            reconciling = false;
            work.giveUp(lost);
            reconcile();
          }));
      return;
    }
    List<TopicPartition> added = new ArrayList<>(target);
    added.removeAll(work.held());
    if (!added.isEmpty()) {
      reconciling = true;
      take(
          added,
          error -> {
            reconciling = false;
            if (error != Errors.NONE) {
              checkRetriable("OffsetFetch", error);
              retry(this::reconcile);
            }
          });
    }
  }

  private void commit() {
    work.commit(
        membership(),
        inRound(error -> {
          checkRetriable("OffsetCommit", error);
          afterInterval(this::commit);
        }));
  }

  /// A stale epoch is followed by a heartbeat that says more.
  private void checkRetriable(String what, Errors error) {
    if (isExpired(error)) {
      return;
    }
    switch (error) {
      case NONE,
          NETWORK_EXCEPTION,
          UNKNOWN_MEMBER_ID,
          STALE_MEMBER_EPOCH,
          // What a transaction's commit is told instead.
          ILLEGAL_GENERATION,
          UNSTABLE_OFFSET_COMMIT -> {}
      default -> requireCoordinatorGone(what, error);
    }
  }
}
