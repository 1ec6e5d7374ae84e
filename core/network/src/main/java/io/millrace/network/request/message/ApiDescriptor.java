package io.millrace.network.request.message;

import static io.millrace.network.request.message.Interceptor.AUDIT;
import static io.millrace.network.request.message.Interceptor.CLOCK_CHECK;
import static io.millrace.network.request.message.Interceptor.CLOCK_TAG;
import static io.millrace.network.request.message.Interceptor.DEAD_LETTER_SOURCE;
import static io.millrace.network.request.message.Interceptor.MANAGEMENT_CHANGE;
import static io.millrace.network.request.message.Interceptor.MANAGEMENT_READ;
import static io.millrace.network.request.message.Interceptor.OFFSET_TRASH;
import static io.millrace.network.request.message.Interceptor.RELAY;
import static io.millrace.network.request.message.Interceptor.REVIEW;
import static io.millrace.network.request.message.Placement.BLOCKING;
import static io.millrace.network.request.message.Placement.CONNECTION;
import static io.millrace.network.request.message.Placement.COORDINATOR_SCAN;
import static io.millrace.network.request.message.Placement.IMMEDIATE;
import static io.millrace.network.request.message.Placement.INLINE;
import static io.millrace.network.request.message.Placement.PIPELINED;
import static io.millrace.network.request.message.Placement.QUEUED;
import static io.millrace.network.request.message.Traffic.ADMIN_CHANGES;
import static io.millrace.network.request.message.Traffic.GROUP_MEMBER;
import static io.millrace.network.request.message.Traffic.IDEMPOTENT;
import static io.millrace.network.request.message.Traffic.SHARE_SESSION;
import static io.millrace.network.request.message.Traffic.UNKNOWN;
import static io.millrace.runtime.scheduling.WorkClass.CLUSTER;
import static io.millrace.runtime.scheduling.WorkClass.COORDINATION;
import static io.millrace.runtime.scheduling.WorkClass.DATA;
import static io.millrace.runtime.scheduling.WorkClass.METADATA;

import io.millrace.runtime.scheduling.WorkClass;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/// How a node treats one Kafka API. The table in [#describe] has a row for every API, so a library
/// with a new API does not compile. `ApiDescriptorTest` fails for a library with a new version.
///
/// @param maxVersion the highest version that our handler implements, and that is advertised
/// @param workClass the share of a busy loop that a client's request uses
/// @param placement where a request runs; the server refines it for some request bodies
/// @param readOnly whether a request changes nothing, so that it may be dropped after a disconnect.
///   Its response may be much larger than the request.
/// @param traffic decides whether an isolated broker may disconnect the client; the handlers of
///   Produce and Fetch refine it
/// @param interceptors the handlers around the API's own, in the order in which a request passes
///   them after it has reached its placement
public record ApiDescriptor(
    short maxVersion,
    WorkClass workClass,
    Placement placement,
    boolean readOnly,
    Traffic traffic,
    List<Interceptor> interceptors) {

  private static final ApiDescriptor[] BY_ORDINAL =
      Arrays.stream(ApiKeys.values()).map(ApiDescriptor::describe).toArray(ApiDescriptor[]::new);

  public static ApiDescriptor of(ApiKeys api) {
    return BY_ORDINAL[api.ordinal()];
  }

  private static ApiDescriptor describe(ApiKeys api) {
    return switch (api) {
      case PRODUCE -> writes(13, DATA, INLINE).as(UNKNOWN);
      case FETCH -> writes(18, DATA, INLINE).as(IDEMPOTENT);
      case LIST_OFFSETS -> reads(11, METADATA, QUEUED);
      case METADATA -> reads(13, METADATA, QUEUED);
      case OFFSET_COMMIT ->
          writes(10, COORDINATION, INLINE, REVIEW, CLOCK_CHECK, OFFSET_TRASH).as(IDEMPOTENT);
      case OFFSET_FETCH -> reads(10, COORDINATION, QUEUED);
      case FIND_COORDINATOR -> reads(6, METADATA, QUEUED).as(IDEMPOTENT);
      case JOIN_GROUP -> writes(9, COORDINATION, INLINE).as(GROUP_MEMBER);
      case HEARTBEAT -> writes(4, COORDINATION, INLINE).as(GROUP_MEMBER);
      case LEAVE_GROUP -> writes(5, COORDINATION, INLINE).as(GROUP_MEMBER);
      case SYNC_GROUP -> writes(5, COORDINATION, INLINE).as(GROUP_MEMBER);
      case DESCRIBE_GROUPS -> reads(6, METADATA, COORDINATOR_SCAN);
      case LIST_GROUPS -> reads(5, METADATA, COORDINATOR_SCAN);
      case SASL_HANDSHAKE -> writes(1, METADATA, IMMEDIATE).as(UNKNOWN);
      case API_VERSIONS -> writes(5, METADATA, CONNECTION, CLOCK_TAG).as(UNKNOWN);
      case CREATE_TOPICS -> writes(7, METADATA, QUEUED, AUDIT);
      case DELETE_TOPICS -> writes(6, METADATA, QUEUED, REVIEW);
      case DELETE_RECORDS -> writes(2, METADATA, QUEUED, REVIEW);
      case INIT_PRODUCER_ID -> writes(5, COORDINATION, QUEUED).as(IDEMPOTENT);
      case OFFSET_FOR_LEADER_EPOCH -> reads(4, METADATA, QUEUED);
      case ADD_PARTITIONS_TO_TXN -> writes(5, COORDINATION, PIPELINED, RELAY).as(IDEMPOTENT);
      case ADD_OFFSETS_TO_TXN -> writes(4, COORDINATION, INLINE).as(IDEMPOTENT);
      case END_TXN -> writes(5, COORDINATION, INLINE).as(IDEMPOTENT);
      case WRITE_TXN_MARKERS -> writes(2, CLUSTER, PIPELINED, RELAY).as(IDEMPOTENT);
      case TXN_OFFSET_COMMIT -> writes(6, COORDINATION, INLINE, CLOCK_CHECK).as(IDEMPOTENT);
      case DESCRIBE_ACLS -> reads(3, METADATA, QUEUED);
      case CREATE_ACLS -> writes(3, METADATA, QUEUED, AUDIT);
      case DELETE_ACLS -> writes(3, METADATA, QUEUED, AUDIT);
      case DESCRIBE_CONFIGS -> reads(4, METADATA, QUEUED, MANAGEMENT_READ);
      case ALTER_CONFIGS -> writes(2, METADATA, QUEUED, DEAD_LETTER_SOURCE, REVIEW);
      case ALTER_REPLICA_LOG_DIRS -> writes(2, METADATA, BLOCKING);
      case DESCRIBE_LOG_DIRS -> reads(5, METADATA, BLOCKING);
      case SASL_AUTHENTICATE -> writes(2, METADATA, IMMEDIATE).as(UNKNOWN);
      case CREATE_PARTITIONS -> writes(3, METADATA, QUEUED, REVIEW);
      case CREATE_DELEGATION_TOKEN -> writes(3, METADATA, QUEUED, AUDIT);
      case RENEW_DELEGATION_TOKEN -> writes(2, METADATA, QUEUED, AUDIT);
      case EXPIRE_DELEGATION_TOKEN -> writes(2, METADATA, QUEUED, AUDIT);
      case DESCRIBE_DELEGATION_TOKEN -> reads(3, METADATA, QUEUED);
      case DELETE_GROUPS -> writes(3, METADATA, QUEUED, REVIEW, OFFSET_TRASH);
      case ELECT_LEADERS -> writes(2, METADATA, QUEUED, REVIEW);
      case INCREMENTAL_ALTER_CONFIGS ->
          writes(1, METADATA, QUEUED, MANAGEMENT_CHANGE, DEAD_LETTER_SOURCE, REVIEW);
      case ALTER_PARTITION_REASSIGNMENTS -> writes(1, METADATA, QUEUED, REVIEW);
      case LIST_PARTITION_REASSIGNMENTS -> reads(0, METADATA, QUEUED);
      case OFFSET_DELETE -> writes(0, METADATA, QUEUED, REVIEW, OFFSET_TRASH);
      case DESCRIBE_CLIENT_QUOTAS -> reads(1, METADATA, QUEUED);
      case ALTER_CLIENT_QUOTAS -> writes(1, METADATA, QUEUED, AUDIT);
      case DESCRIBE_USER_SCRAM_CREDENTIALS -> reads(0, METADATA, QUEUED);
      case ALTER_USER_SCRAM_CREDENTIALS -> writes(0, METADATA, QUEUED, AUDIT);
      case VOTE -> writes(2, CLUSTER, INLINE);
      case BEGIN_QUORUM_EPOCH -> writes(1, CLUSTER, INLINE);
      case END_QUORUM_EPOCH -> writes(1, CLUSTER, INLINE);
      case DESCRIBE_QUORUM -> reads(2, METADATA, QUEUED);
      case ALTER_PARTITION -> writes(3, CLUSTER, PIPELINED);
      case UPDATE_FEATURES -> writes(2, CLUSTER, QUEUED, REVIEW);
      case ENVELOPE -> writes(0, CLUSTER, QUEUED);
      case FETCH_SNAPSHOT -> writes(1, METADATA, INLINE);
      case DESCRIBE_CLUSTER -> reads(2, METADATA, QUEUED);
      case DESCRIBE_PRODUCERS -> reads(0, METADATA, QUEUED);
      case BROKER_REGISTRATION -> writes(4, CLUSTER, INLINE);
      case BROKER_HEARTBEAT -> writes(2, CLUSTER, IMMEDIATE);
      case UNREGISTER_BROKER -> writes(0, METADATA, QUEUED, REVIEW);
      case DESCRIBE_TRANSACTIONS -> reads(0, METADATA, COORDINATOR_SCAN);
      case LIST_TRANSACTIONS -> reads(2, METADATA, COORDINATOR_SCAN);
      case ALLOCATE_PRODUCER_IDS -> writes(0, CLUSTER, IMMEDIATE);
      case CONSUMER_GROUP_HEARTBEAT -> writes(1, COORDINATION, INLINE).as(GROUP_MEMBER);
      case CONSUMER_GROUP_DESCRIBE -> reads(1, METADATA, COORDINATOR_SCAN);
      case CONTROLLER_REGISTRATION -> writes(0, METADATA, INLINE);
      case GET_TELEMETRY_SUBSCRIPTIONS -> writes(0, METADATA, CONNECTION).as(UNKNOWN);
      case PUSH_TELEMETRY -> writes(0, METADATA, CONNECTION).as(UNKNOWN);
      case ASSIGN_REPLICAS_TO_DIRS -> writes(0, METADATA, PIPELINED);
      case LIST_CONFIG_RESOURCES -> reads(1, METADATA, QUEUED);
      case DESCRIBE_TOPIC_PARTITIONS -> reads(0, METADATA, QUEUED);
      case SHARE_GROUP_HEARTBEAT -> writes(1, COORDINATION, INLINE).as(GROUP_MEMBER);
      case SHARE_GROUP_DESCRIBE -> reads(1, METADATA, COORDINATOR_SCAN);
      case SHARE_FETCH -> writes(2, DATA, CONNECTION).as(SHARE_SESSION);
      case SHARE_ACKNOWLEDGE -> writes(2, DATA, CONNECTION).as(SHARE_SESSION);
      case ADD_RAFT_VOTER -> writes(1, METADATA, QUEUED, AUDIT);
      case REMOVE_RAFT_VOTER -> writes(0, METADATA, QUEUED, AUDIT);
      case UPDATE_RAFT_VOTER -> writes(0, METADATA, INLINE);
      case INITIALIZE_SHARE_GROUP_STATE -> writes(0, CLUSTER, PIPELINED);
      case READ_SHARE_GROUP_STATE -> writes(0, CLUSTER, PIPELINED);
      case WRITE_SHARE_GROUP_STATE -> writes(1, CLUSTER, PIPELINED);
      case DELETE_SHARE_GROUP_STATE -> writes(0, CLUSTER, PIPELINED);
      case READ_SHARE_GROUP_STATE_SUMMARY -> writes(1, CLUSTER, PIPELINED);
      case STREAMS_GROUP_HEARTBEAT -> writes(1, COORDINATION, INLINE).as(GROUP_MEMBER);
      case STREAMS_GROUP_DESCRIBE -> reads(1, METADATA, COORDINATOR_SCAN);
      case DESCRIBE_SHARE_GROUP_OFFSETS -> reads(1, METADATA, COORDINATOR_SCAN);
      case ALTER_SHARE_GROUP_OFFSETS -> writes(0, METADATA, QUEUED, REVIEW, OFFSET_TRASH);
      case DELETE_SHARE_GROUP_OFFSETS -> writes(0, METADATA, QUEUED, REVIEW, OFFSET_TRASH);
      case STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE -> writes(0, METADATA, QUEUED);
      case UNREGISTER_CONTROLLER -> writes(0, METADATA, QUEUED, AUDIT);
      // Kafka 4.0 removed these with ZooKeeper.
      case LEADER_AND_ISR, STOP_REPLICA, UPDATE_METADATA, CONTROLLED_SHUTDOWN ->
          writes(-1, CLUSTER, QUEUED);
    };
  }

  private static ApiDescriptor reads(
      int maxVersion, WorkClass workClass, Placement placement, Interceptor... interceptors) {
    return new ApiDescriptor(
        (short) maxVersion, workClass, placement, true, UNKNOWN, List.of(interceptors));
  }

  /// An API that may change state, even if only that of a session.
  private static ApiDescriptor writes(
      int maxVersion, WorkClass workClass, Placement placement, Interceptor... interceptors) {
    return new ApiDescriptor(
        (short) maxVersion, workClass, placement, false, ADMIN_CHANGES, List.of(interceptors));
  }

  private ApiDescriptor as(Traffic kind) {
    return new ApiDescriptor(maxVersion, workClass, placement, readOnly, kind, interceptors);
  }
}
