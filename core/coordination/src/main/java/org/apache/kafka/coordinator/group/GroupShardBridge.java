package org.apache.kafka.coordinator.group;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.api.assignor.ShareGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup;
import org.apache.kafka.coordinator.group.streams.StreamsGroup;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Makes Kafka's shard extensible from other packages, and reads its latest state.
@NullMarked
public abstract class GroupShardBridge extends GroupCoordinatorShard {
  public interface OffsetFilter {
    /// Changes the response to a request for named partitions, as consumers send it.
    void apply(GroupShardBridge shard, OffsetFetchResponseGroup response);

    /// Refuses a commit by throwing its error.
    default void check(TxnOffsetCommitRequestData request) {}

    /// Whether to store this part of a commit outside a transaction.
    default boolean admits(
        OffsetCommitRequestData request,
        String clientId,
        String topic,
        OffsetCommitRequestPartition commit) {
      return true;
    }
  }

  /// An assignor that also sees the heartbeats in which it runs.
  public interface ShareAssignor extends ShareGroupPartitionAssignor {
    /// @param group as it is before the heartbeat
    <T> CoordinatorResult<T, CoordinatorRecord> onHeartbeat(
        String id,
        @Nullable Group group,
        Supplier<CoordinatorResult<T, CoordinatorRecord>> heartbeat);
  }

  private final GroupMetadataManager groupManager;
  private final OffsetMetadataManager offsets;
  private final Map<String, Group> groups;
  private final Map<String, Map<String, Map<Integer, OffsetAndMetadata>>> offsetsByGroup;
  private final Map<Long, Object> pendingByProducer;
  private final ProvisionalOffsets provisional;
  private OffsetFilter filter = (_, _) -> {};
  private @Nullable ShareAssignor shareAssignor;

  /// Takes the place of a shard from Kafka's builder.
  protected GroupShardBridge(GroupCoordinatorShard built, LogContext logContext) {
    GroupMetadataManager groupManager = field(built, "groupMetadataManager");
    OffsetMetadataManager offsetManager = field(built, "offsetMetadataManager");
    super(
        logContext,
        groupManager,
        offsetManager,
        field(built, "time"),
        field(built, "timer"),
        field(built, "config"),
        field(built, "coordinatorMetrics"),
        field(built, "metricsShard"));
    this.groupManager = groupManager;
    offsets = offsetManager;
    groups = field(groupManager, "groups");
    offsetsByGroup = field(field(offsetManager, "offsets"), "offsetsByGroup");
    pendingByProducer = field(offsetManager, "pendingTransactionalOffsets");
    provisional = new ProvisionalOffsets(groups, field(built, "time"));
  }

  /// Every shard of a node extends this class.
  public static GroupShardBridge of(GroupCoordinatorShard shard) {
    return (GroupShardBridge) shard;
  }

  public final @Nullable Group findGroup(String id) {
    return groups.get(id);
  }

  public final void setOffsetFilter(OffsetFilter filter) {
    this.filter = filter;
  }

  /// @param wrapper gets the configured assignor
  public final void wrapShareAssignor(
      Function<ShareGroupPartitionAssignor, ShareAssignor> wrapper) {
    try {
      Field field = GroupMetadataManager.class.getDeclaredField("shareGroupAssignor");
      field.setAccessible(true);
      shareAssignor = wrapper.apply((ShareGroupPartitionAssignor) field.get(groupManager));
      field.set(groupManager, shareAssignor);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Unsupported version of kafka-group-coordinator", e);
    }
  }

  @Override
  public CoordinatorResult<
          Map.Entry<ShareGroupHeartbeatResponseData, Optional<InitializeShareGroupStateParameters>>,
          CoordinatorRecord>
      shareGroupHeartbeat(
          AuthorizableRequestContext context, ShareGroupHeartbeatRequestData request) {
    String id = request.groupId();
    return shareAssignor == null
        ? super.shareGroupHeartbeat(context, request)
        : shareAssignor.onHeartbeat(
            id, groups.get(id), () -> super.shareGroupHeartbeat(context, request));
  }

  public final ProvisionalOffsets provisionalOffsets() {
    return provisional;
  }

  @Override
  public OffsetFetchResponseGroup fetchOffsets(OffsetFetchRequestGroup request, long epoch) {
    OffsetFetchResponseGroup response = super.fetchOffsets(request, epoch);
    provisional.fill(request.groupId(), response);
    if (request.topics() != null) {
      filter.apply(this, response);
    }
    return response;
  }

  @Override
  public CoordinatorResult<TxnOffsetCommitResponseData, CoordinatorRecord>
      commitTransactionalOffset(
          AuthorizableRequestContext context, TxnOffsetCommitRequestData request) {
    filter.check(request);
    return super.commitTransactionalOffset(context, request);
  }

  /// Clients report UNKNOWN_MEMBER_ID as a commit that has failed because of a rebalance.
  @Override
  public CoordinatorResult<OffsetCommitResponseData, CoordinatorRecord> commitOffset(
      AuthorizableRequestContext context, OffsetCommitRequestData request) {
    String clientId = Objects.toString(context.clientId(), "");
    Map<String, Set<Integer>> refused = new HashMap<>();
    for (var topic : request.topics()) {
      for (var commit : topic.partitions()) {
        if (!filter.admits(request, clientId, topic.name(), commit)) {
          refused.computeIfAbsent(topic.name(), _ -> new TreeSet<>()).add(commit.partitionIndex());
        }
      }
    }
    if (refused.isEmpty()) {
      return super.commitOffset(context, request);
    }
    // If this fails, Kafka derives the response from the original request.
    OffsetCommitRequestData rest = request.duplicate();
    for (var topic : rest.topics()) {
      Set<Integer> omitted = refused.getOrDefault(topic.name(), Set.of());
      topic.partitions().removeIf(it -> omitted.contains(it.partitionIndex()));
    }
    var result = super.commitOffset(context, rest);
    for (var topic : result.response().topics()) {
      for (int partition : refused.getOrDefault(topic.name(), Set.of())) {
        topic
            .partitions()
            .add(
                new OffsetCommitResponsePartition()
                    .setPartitionIndex(partition)
                    .setErrorCode(Errors.UNKNOWN_MEMBER_ID.code()));
      }
    }
    return result;
  }

  /// The producers whose open transactions have an offset of a selected group and topic.
  public final List<Long> pendingProducers(BiPredicate<String, String> selected) {
    List<Long> producers = new ArrayList<>();
    pendingByProducer.forEach((producerId, pending) -> {
      Map<String, Map<String, ?>> byGroup = field(pending, "offsetsByGroup");
      if (byGroup.entrySet().stream()
          .anyMatch(group ->
              group.getValue().keySet().stream()
                  .anyMatch(topic -> selected.test(group.getKey(), topic)))) {
        producers.add(producerId);
      }
    });
    return producers;
  }

  /// The set belongs to the shard.
  public final Set<String> groupIds() {
    return groups.keySet();
  }

  /// Includes the matches of patterns, and is empty for share groups. A classic group has those of
  /// its last completed join: during a rebalance, its members may lack the selected protocol.
  public final Set<String> subscribedTopics(String group) {
    return switch (groups.get(group)) {
      case ClassicGroup classic -> classic.subscribedTopics().orElse(Set.of());
      case ConsumerGroup consumer -> consumer.subscribedTopicNames().keySet();
      case StreamsGroup streams when !streams.isEmpty() ->
          streams.topology().map(it -> it.sourceTopicMap().keySet()).orElse(Set.of());
      case null, default -> Set.of();
    };
  }

  public final boolean hasPendingOffset(String group, String topic, int partition) {
    return offsets.hasPendingTransactionalOffsets(group, topic, partition);
  }

  /// Kafka's public methods withhold it while a transaction has a pending offset.
  public final @Nullable OffsetAndMetadata offset(String group, String topic, int partition) {
    return offsets.offset(group, topic, partition);
  }

  public final @Nullable OffsetAndMetadata pendingOffset(
      long producerId, String group, String topic, int partition) {
    return offsets.pendingTransactionalOffset(producerId, group, topic, partition);
  }

  /// By topic and partition. The maps belong to the shard.
  public final Map<String, Map<Integer, OffsetAndMetadata>> offsets(String group) {
    return offsetsByGroup.getOrDefault(group, Map.of());
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <T> T field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return (T) field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Unsupported version of kafka-group-coordinator", e);
    }
  }
}
