package io.millrace.toolkit.load.client;

import io.millrace.toolkit.load.client.Leaders.Broker;
import io.millrace.toolkit.load.wire.Wire;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/// A consumer's connection to its group coordinator, in the classic group protocol. The consumer
/// fetches while it is `STABLE`, also during the search for a new coordinator.
///
/// ```
/// JOINING -> SYNCING  JoinGroup has returned a generation
/// SYNCING -> STABLE   SyncGroup has returned the assignment; it sends heartbeats and commits
/// any     -> JOINING  the group rebalances, or has removed this member
/// ```
final class GroupMember extends Connection {
  private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final int SESSION_TIMEOUT_MS = 45_000;

  /// Below the time-out of a request.
  private static final int REBALANCE_TIMEOUT_MS = 20_000;

  /// Later versions have batches of groups, and topic ids.
  private static final Map<ApiKeys, Integer> MAX_VERSIONS =
      Map.of(ApiKeys.FIND_COORDINATOR, 3, ApiKeys.OFFSET_COMMIT, 9);

  private enum Phase {
    JOINING,
    SYNCING,
    STABLE
  }

  final List<Subscription> subscriptions = new ArrayList<>();
  long commits;

  private final String groupId;
  private final int groupSize;
  private final long commitIntervalNanos;
  private ApiVersionsResponseData versions = new ApiVersionsResponseData();
  private @Nullable Broker coordinator;
  private Phase phase = Phase.JOINING;
  private JoinGroupResponseData joined = new JoinGroupResponseData();
  private ApiKeys requested = ApiKeys.FIND_COORDINATOR;
  private boolean isGroupComplete;
  private long heartbeatNanos;
  private long commitNanos;

  // Sums of the offsets of all its partitions.
  private long committing;
  private long committed;

  GroupMember(LoadLoop loop, LoadShape shape, int group) {
    super(loop, loop.leaders.anyBroker());
    groupId = LoadShape.groupId(loop.leaders.topic, group);
    groupSize = shape.members(group);
    commitIntervalNanos = TimeUnit.MILLISECONDS.toNanos(shape.commitIntervalMs());
  }

  boolean isAssigned() {
    return phase == Phase.STABLE;
  }

  /// Returns whether its positions are committed. If not, it commits them now.
  boolean flush() {
    if (committed == positions()) {
      return true;
    }
    commitNanos = 0;
    loop.resume(this);
    return false;
  }

  private long positions() {
    return subscriptions.stream().mapToLong(each -> each.position).sum();
  }

  @Override
  boolean isNeeded() {
    return true;
  }

  @Override
  boolean isReady() {
    return isAssigned() && isGroupComplete;
  }

  @Override
  void onVersions(ApiVersionsResponseData offered) {
    versions = offered;
  }

  private short version() {
    return (short)
        Math.min(
            loop.requests.version(requested, versions),
            MAX_VERSIONS.getOrDefault(requested, Integer.MAX_VALUE));
  }

  @Override
  void writeRequests(ByteBuffer out) {
    if (coordinator != null && coordinator != broker) {
      broker = coordinator;
      close();
      loop.wake(this);
    } else if (inFlight() == 0 && nextRequest() instanceof ApiMessage request) {
      requested = ApiKeys.forId(request.apiKey());
      loop.requests.other(out, version(), nextCorrelationId(), request);
    }
  }

  private @Nullable ApiMessage nextRequest() {
    if (coordinator == null) {
      return new FindCoordinatorRequestData().setKey(groupId);
    }
    return switch (phase) {
      case JOINING -> join();
      case SYNCING ->
          new SyncGroupRequestData()
              .setGroupId(groupId)
              .setMemberId(joined.memberId())
              .setGenerationId(joined.generationId())
              .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
              .setProtocolName(FixedAssignor.NAME)
              .setAssignments(FixedAssignor.assign(joined.members()));
      case STABLE -> periodicRequest(LoadLoop.nowNanos());
    };
  }

  private ApiMessage join() {
    var request =
        new JoinGroupRequestData()
            .setGroupId(groupId)
            .setMemberId(joined.memberId())
            .setSessionTimeoutMs(SESSION_TIMEOUT_MS)
            .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
            .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE);
    request.protocols().add(FixedAssignor.protocol(loop.leaders.topic, subscriptions));
    return request;
  }

  private @Nullable ApiMessage periodicRequest(long nowNanos) {
    if (nowNanos >= heartbeatNanos) {
      heartbeatNanos = nowNanos + HEARTBEAT_NANOS;
      return new HeartbeatRequestData()
          .setGroupId(groupId)
          .setMemberId(joined.memberId())
          .setGenerationId(joined.generationId());
    }
    if (nowNanos < commitNanos) {
      loop.pause(this, Math.min(heartbeatNanos, commitNanos) - nowNanos);
      return null;
    }
    commitNanos = nowNanos + commitIntervalNanos;
    committing = positions();
    var topic = new OffsetCommitRequestTopic().setName(loop.leaders.topic);
    for (Subscription each : subscriptions) {
      var partition = new OffsetCommitRequestPartition().setPartitionIndex(each.partition);
      topic.partitions().add(partition.setCommittedOffset(each.position));
    }
    return new OffsetCommitRequestData()
        .setGroupId(groupId)
        .setMemberId(joined.memberId())
        .setGenerationIdOrMemberEpoch(joined.generationId())
        .setTopics(List.of(topic));
  }

  @Override
  void onResponse(ByteBuffer in) {
    new Wire().over(in, requested.responseHeaderVersion(version()) > 0).skipTags();
    var response = AbstractResponse.parseResponse(requested, new ByteBufferAccessor(in), version());
    onThrottle(response.throttleTimeMs());
    for (Errors error : response.errorCounts().keySet()) {
      if (error != Errors.NONE && error != Errors.MEMBER_ID_REQUIRED) {
        onError(error);
        return;
      }
    }
    switch (response.data()) {
      case FindCoordinatorResponseData found ->
          coordinator = loop.leaders.broker(new Node(found.nodeId(), found.host(), found.port()));
      case JoinGroupResponseData join -> {
        joined = join;
        phase = join.errorCode() == 0 ? Phase.SYNCING : Phase.JOINING;
      }
      case SyncGroupResponseData sync -> onAssignment(sync.assignment());
      case OffsetCommitResponseData _ -> {
        committed = committing;
        commits++;
      }
      default -> {} // A heartbeat.
    }
  }

  private void onAssignment(byte[] assignment) {
    phase = Phase.STABLE;
    isGroupComplete = FixedAssignor.groupSize(assignment) >= groupSize;
    // Spreads the members' requests over their intervals.
    var random = ThreadLocalRandom.current();
    heartbeatNanos = loop.receivedNanos + random.nextLong(HEARTBEAT_NANOS);
    commitNanos =
        subscriptions.isEmpty()
            ? Long.MAX_VALUE
            : loop.receivedNanos + random.nextLong(commitIntervalNanos);
    subscriptions.stream()
        .map(each -> each.connection)
        .filter(Objects::nonNull)
        .forEach(loop::wake);
  }

  private void onError(Errors error) {
    if (error == Errors.UNKNOWN_MEMBER_ID) {
      joined.setMemberId("");
      phase = Phase.JOINING;
    } else if (error == Errors.REBALANCE_IN_PROGRESS || error == Errors.ILLEGAL_GENERATION) {
      phase = Phase.JOINING;
    } else {
      requireRetriable(requested.name + " for group " + groupId, error);
      coordinator = null;
      loop.pause(this, loop.backoffs.retryNanos(0));
    }
  }

  @Override
  void onClosed() {
    coordinator = null;
    broker = loop.leaders.anyBroker();
  }

  @Override
  boolean hasMoved() {
    return coordinator == null && !broker.isLeader();
  }
}
