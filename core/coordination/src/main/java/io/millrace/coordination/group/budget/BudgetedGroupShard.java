package io.millrace.coordination.group.budget;

import io.millrace.coordination.group.rebalance.RebalanceRecorder;
import io.millrace.coordination.shard.CoordinatorBudget;
import io.millrace.runtime.Application;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer.TimeoutOperation;
import org.apache.kafka.coordinator.group.Group;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupMetadataManager;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.streams.StreamsGroupHeartbeatResult;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.jspecify.annotations.Nullable;

/// Refuses the groups, members, subscriptions, assignments and offsets that the budget does not
/// admit. The error is COORDINATOR_LOAD_IN_PROGRESS, which clients retry after a backoff without
/// looking for another coordinator. Confined to the shard's loop.
///
/// Commits and classic groups change the shard directly, so their requests are checked first. Other
/// operations are checked by their records, and Kafka sees a refusal as a failed write.
public final class BudgetedGroupShard extends MeasuredGroupShard {
  /// An existing offset can always be committed with this much metadata.
  private static final int GUARANTEED_METADATA_BYTES = 128;

  /// Measuring a larger classic group at each join would make its rebalance quadratic.
  private static final int MAX_MEASURED_MEMBERS = 100;

  /// The group whose JoinGroup request is being handled.
  private @Nullable String joining;

  private final CoordinatorTimer<CoordinatorRecord> timer;

  public BudgetedGroupShard(
      GroupCoordinatorShard built,
      RebalanceRecorder rebalances,
      SnapshotRegistry snapshots,
      CoordinatorBudget budget,
      CoordinatorTimer<CoordinatorRecord> timer) {
    super(built, rebalances, snapshots, budget);
    this.timer = timer;
  }

  private void admit(AuthorizableRequestContext context, String group, long growth) {
    if (!charges.hasOwner(group)) {
      charges.claim(
          group,
          Application.of(
              context.principal().toString(), context.clientId(), context.clientAddress()));
    }
    admit(group, growth);
  }

  private void admit(String group, long growth) {
    if (growth > 0
        && !charges.admits(
            group, growth + (findGroup(group) == null ? GroupSizes.GROUP_BYTES : 0))) {
      throw new CoordinatorLoadInProgressException(
          "This application has used its part of the broker's memory for groups. See: millrace health");
    }
  }

  /// Returns the result if the budget admits its records, which belong to one group.
  public <T> CoordinatorResult<T, CoordinatorRecord> admitted(
      CoordinatorResult<T, CoordinatorRecord> result) {
    if (result.replayRecords()) {
      for (CoordinatorRecord record : result.records()) {
        if (RecordSize.of(record) instanceof RecordSize size) {
          admit(size.group(), sizes.growth(result.records()));
          break;
        }
      }
    }
    return result;
  }

  /// A refused member keeps its session and its assignment, and can always leave.
  private <T> CoordinatorResult<T, CoordinatorRecord> heartbeat(
      AuthorizableRequestContext context,
      String id,
      String member,
      int epoch,
      Supplier<CoordinatorResult<T, CoordinatorRecord>> operation) {
    rebalances.onOperation();
    admit(context, id, 0);
    var result = operation.get();
    try {
      return owned(id, epoch < 0 ? result : admitted(result));
    } catch (CoordinatorLoadInProgressException refusal) {
      Group group = findGroup(id);
      if (group == null || !group.hasMember(member)) {
        timer.cancel(GroupMetadataManager.groupSessionTimeoutKey(id, member));
      }
      throw refusal;
    }
  }

  @Override
  public CoordinatorResult<ConsumerGroupHeartbeatResponseData, CoordinatorRecord>
      consumerGroupHeartbeat(
          AuthorizableRequestContext context, ConsumerGroupHeartbeatRequestData request) {
    return heartbeat(
        context,
        request.groupId(),
        request.memberId(),
        request.memberEpoch(),
        () -> super.consumerGroupHeartbeat(context, request));
  }

  @Override
  public CoordinatorResult<StreamsGroupHeartbeatResult, CoordinatorRecord> streamsGroupHeartbeat(
      AuthorizableRequestContext context, StreamsGroupHeartbeatRequestData request) {
    return heartbeat(
        context,
        request.groupId(),
        request.memberId(),
        request.memberEpoch(),
        () -> super.streamsGroupHeartbeat(context, request));
  }

  @Override
  public CoordinatorResult<
          Map.Entry<ShareGroupHeartbeatResponseData, Optional<InitializeShareGroupStateParameters>>,
          CoordinatorRecord>
      shareGroupHeartbeat(
          AuthorizableRequestContext context, ShareGroupHeartbeatRequestData request) {
    return heartbeat(
        context,
        request.groupId(),
        request.memberId(),
        request.memberEpoch(),
        () -> super.shareGroupHeartbeat(context, request));
  }

  @Override
  public CoordinatorResult<
          Map.Entry<AlterShareGroupOffsetsResponseData, InitializeShareGroupStateParameters>,
          CoordinatorRecord>
      alterShareGroupOffsets(String group, AlterShareGroupOffsetsRequestData request) {
    if (findGroup(group) == null) {
      // Kafka does not pass the caller on.
      charges.claim(group, Application.UNKNOWN);
      admit(group, GroupSizes.OFFSET_BYTES);
    }
    return owned(group, admitted(super.alterShareGroupOffsets(group, request)));
  }

  @Override
  public CoordinatorResult<Boolean, CoordinatorRecord> classicGroupJoin(
      AuthorizableRequestContext context,
      JoinGroupRequestData request,
      CompletableFuture<JoinGroupResponseData> response,
      boolean topologyDeleted) {
    String id = request.groupId();
    long growth = joinGrowth(request);
    admit(context, id, growth);
    int before = members(id);
    rebalances.onOperation();
    joining = id;
    try {
      return measured(
          admitted(super.classicGroupJoin(context, request, response, topologyDeleted)));
    } finally {
      joining = null;
      if (before > MAX_MEASURED_MEMBERS) {
        charges.add(id, members(id) > before ? growth : growth - joinGrowth(request));
      } else {
        charges.update(id);
      }
    }
  }

  private int members(String id) {
    return findGroup(id) instanceof ClassicGroup group
        ? group.numMembers() + group.numPendingJoinMembers()
        : 0;
  }

  private long joinGrowth(JoinGroupRequestData request) {
    Group group = findGroup(request.groupId());
    long bytes = GroupSizes.ofProtocols(request.protocols());
    if (group == null || !group.hasMember(request.memberId())) {
      return GroupSizes.CLASSIC_MEMBER_BYTES + bytes;
    }
    return group instanceof ClassicGroup classic
        ? bytes - GroupSizes.ofProtocols(classic.member(request.memberId()).supportedProtocols())
        : 0;
  }

  @Override
  public CoordinatorResult<Void, CoordinatorRecord> classicGroupSync(
      AuthorizableRequestContext context,
      SyncGroupRequestData request,
      CompletableFuture<SyncGroupResponseData> response) {
    long growth = syncGrowth(request);
    if (!charges.admits(request.groupId(), growth)) {
      // Kafka's consumer fails on COORDINATOR_LOAD_IN_PROGRESS here.
      throw Errors.REBALANCE_IN_PROGRESS.exception();
    }
    var result = measured(super.classicGroupSync(context, request, response));
    if (!result.records().isEmpty()) {
      var _ =
          response.thenAccept(synced -> {
            if (synced.errorCode() == Errors.NONE.code()) {
              rebalances.onSynced(request.groupId());
            }
          });
      // The members get their assignments only when the record is committed.
      charges.add(request.groupId(), growth);
    }
    return result;
  }

  private long syncGrowth(SyncGroupRequestData request) {
    return findGroup(request.groupId()) instanceof ClassicGroup group
            && group.isLeader(request.memberId())
        ? request.assignments().stream().mapToLong(it -> it.assignment().length).sum()
            - group.allMembers().stream().mapToLong(it -> it.assignment().length).sum()
        : 0;
  }

  @Override
  public CoordinatorResult<LeaveGroupResponseData, CoordinatorRecord> classicGroupLeave(
      AuthorizableRequestContext context, LeaveGroupRequestData request) {
    var result = measured(super.classicGroupLeave(context, request));
    charges.update(request.groupId());
    return result;
  }

  /// Wraps a timer of this shard. One that a join has set can remove a member without a record.
  public TimeoutOperation<CoordinatorRecord> measuring(TimeoutOperation<CoordinatorRecord> task) {
    String group = joining;
    return () -> {
      rebalances.onOperation();
      var result = measured(task.generateRecords());
      if (group != null) {
        charges.update(group);
      }
      return result;
    };
  }

  @Override
  public CoordinatorResult<OffsetCommitResponseData, CoordinatorRecord> commitOffset(
      AuthorizableRequestContext context, OffsetCommitRequestData request) {
    long growth = 0;
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        long metadata = GroupSizes.ofMetadata(partition.committedMetadata());
        OffsetAndMetadata stored =
            offset(request.groupId(), topic.name(), partition.partitionIndex());
        if (stored == null) {
          growth += GroupSizes.OFFSET_BYTES + metadata;
        } else if (metadata > GUARANTEED_METADATA_BYTES) {
          growth += metadata - GroupSizes.ofMetadata(stored.metadata);
        }
      }
    }
    admit(context, request.groupId(), growth);
    return owned(request.groupId(), super.commitOffset(context, request));
  }

  @Override
  public CoordinatorResult<TxnOffsetCommitResponseData, CoordinatorRecord>
      commitTransactionalOffset(
          AuthorizableRequestContext context, TxnOffsetCommitRequestData request) {
    long growth = 0;
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        growth += GroupSizes.OFFSET_BYTES + GroupSizes.ofMetadata(partition.committedMetadata());
      }
    }
    admit(context, request.groupId(), growth);
    return owned(request.groupId(), super.commitTransactionalOffset(context, request));
  }
}
