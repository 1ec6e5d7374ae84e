package io.millrace.server.api.offload;

import io.millrace.server.api.config.AlterConfigsHandler;
import io.millrace.server.api.config.IncrementalAlterConfigsHandler;
import io.millrace.server.api.data.ListOffsetsHandler;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.jspecify.annotations.Nullable;

/// Where a request is handled.
enum Placement {
  /// On its connection's loop, unless the request is large. The work is bounded by the size of the
  /// request, whatever the size of the node. Passing a request to a coordinator counts as bounded.
  INLINE,
  /// Like [#INLINE], but the handler uses the connection's state. So a large request returns to the
  /// connection's loop after it has been decoded.
  CONNECTION,
  /// On a request loop, in its application's turn. This is the default.
  QUEUED,
  /// Like [#QUEUED], but the work happens in a coordinator and grows with its state.
  COORDINATOR_SCAN,
  /// On a worker, because it may wait for a disk.
  BLOCKING,
  /// On one service loop per connection. Brokers pipeline these requests, and order matters.
  PIPELINED;

  private static final int MAX_INLINE_NAMES = 20;
  private static final int MAX_INLINE_PARTITIONS = 200;

  /// The placement of an API that never waits in a queue, at any size. Null for other APIs.
  static @Nullable Placement fixed(ApiKeys api) {
    return switch (api) {
      // Their size is small or limited, and a delay could end a session.
      case SASL_HANDSHAKE, SASL_AUTHENTICATE, BROKER_HEARTBEAT, ALLOCATE_PRODUCER_IDS -> INLINE;
      case ADD_PARTITIONS_TO_TXN,
          WRITE_TXN_MARKERS,
          ALTER_PARTITION,
          ASSIGN_REPLICAS_TO_DIRS,
          INITIALIZE_SHARE_GROUP_STATE,
          READ_SHARE_GROUP_STATE,
          WRITE_SHARE_GROUP_STATE,
          DELETE_SHARE_GROUP_STATE,
          READ_SHARE_GROUP_STATE_SUMMARY ->
          PIPELINED;
      default -> null;
    };
  }

  static Placement of(ApiMessage body, TopicsImage topics) {
    ApiKeys api = ApiKeys.forId(body.apiKey());
    return switch (api) {
      case API_VERSIONS,
          GET_TELEMETRY_SUBSCRIPTIONS,
          PUSH_TELEMETRY,
          SHARE_FETCH,
          SHARE_ACKNOWLEDGE ->
          CONNECTION;
      // These are passed to Raft or the controller.
      case FETCH,
          FETCH_SNAPSHOT,
          VOTE,
          BEGIN_QUORUM_EPOCH,
          END_QUORUM_EPOCH,
          UPDATE_RAFT_VOTER,
          BROKER_REGISTRATION,
          CONTROLLER_REGISTRATION ->
          INLINE;
      case JOIN_GROUP,
          SYNC_GROUP,
          HEARTBEAT,
          LEAVE_GROUP,
          CONSUMER_GROUP_HEARTBEAT,
          SHARE_GROUP_HEARTBEAT,
          STREAMS_GROUP_HEARTBEAT,
          OFFSET_COMMIT,
          TXN_OFFSET_COMMIT,
          ADD_OFFSETS_TO_TXN,
          END_TXN ->
          INLINE;
      case ADD_PARTITIONS_TO_TXN ->
          isSmall((AddPartitionsToTxnRequestData) body) ? INLINE : PIPELINED;
      // Without a transactional id, its authorization may search all ACLs.
      case INIT_PRODUCER_ID ->
          ((InitProducerIdRequestData) body).transactionalId() != null ? INLINE : QUEUED;
      case LIST_GROUPS,
          DESCRIBE_GROUPS,
          CONSUMER_GROUP_DESCRIBE,
          SHARE_GROUP_DESCRIBE,
          STREAMS_GROUP_DESCRIBE,
          DESCRIBE_SHARE_GROUP_OFFSETS,
          LIST_TRANSACTIONS,
          DESCRIBE_TRANSACTIONS ->
          COORDINATOR_SCAN;
      case OFFSET_FETCH ->
          namesPartitions((OffsetFetchRequestData) body) ? QUEUED : COORDINATOR_SCAN;
      case METADATA -> isSmall((MetadataRequestData) body, topics) ? INLINE : QUEUED;
      case FIND_COORDINATOR ->
          ((FindCoordinatorRequestData) body).coordinatorKeys().size() <= MAX_INLINE_NAMES
              ? INLINE
              : QUEUED;
      case LIST_OFFSETS -> ofListOffsets((ListOffsetsRequestData) body);
      case DESCRIBE_LOG_DIRS, ALTER_REPLICA_LOG_DIRS -> BLOCKING;
      case ALTER_CONFIGS ->
          AlterConfigsHandler.readsFiles((AlterConfigsRequestData) body) ? BLOCKING : QUEUED;
      case INCREMENTAL_ALTER_CONFIGS ->
          IncrementalAlterConfigsHandler.readsFiles((IncrementalAlterConfigsRequestData) body)
              ? BLOCKING
              : QUEUED;
      default -> Objects.requireNonNullElse(fixed(api), QUEUED);
    };
  }

  private static boolean namesPartitions(OffsetFetchRequestData body) {
    return body.topics() != null
        && body.groups().size() <= 1
        && body.groups().stream().allMatch(it -> it.topics() != null);
  }

  /// A small request may overtake a large one: a producer ends no transaction before the response.
  private static boolean isSmall(AddPartitionsToTxnRequestData body) {
    int partitions = 0;
    for (var topic : body.v3AndBelowTopics()) {
      partitions += topic.partitions().size();
    }
    for (var transaction : body.transactions()) {
      for (var topic : transaction.topics()) {
        partitions += topic.partitions().size();
      }
    }
    return body.transactions().size() <= 1 && partitions <= MAX_INLINE_NAMES;
  }

  /// An empty list means all topics in version 0.
  private static boolean isSmall(MetadataRequestData body, TopicsImage topics) {
    List<MetadataRequestTopic> named = body.topics();
    if (named == null
        || named.isEmpty()
        || named.size() > MAX_INLINE_NAMES
        || body.includeTopicAuthorizedOperations()) {
      return false;
    }
    int partitions = 0;
    for (MetadataRequestTopic requested : named) {
      boolean byId = requested.name() == null || !requested.topicId().equals(Uuid.ZERO_UUID);
      TopicImage topic =
          byId ? topics.getTopic(requested.topicId()) : topics.getTopic(requested.name());
      if (topic == null) {
        return false; // It may have to be created.
      }
      partitions += topic.partitions().size();
    }
    return partitions <= MAX_INLINE_PARTITIONS;
  }

  private static Placement ofListOffsets(ListOffsetsRequestData body) {
    if (ListOffsetsHandler.searchesByTime(body)) {
      return BLOCKING;
    }
    int partitions = 0;
    for (ListOffsetsTopic topic : body.topics()) {
      partitions += topic.partitions().size();
    }
    return body.topics().size() <= MAX_INLINE_NAMES && partitions <= MAX_INLINE_PARTITIONS
        ? INLINE
        : QUEUED;
  }
}
