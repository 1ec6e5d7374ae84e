package io.millrace.network.request.message;

import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/// The APIs that change nothing, and whose answers may be much larger than their requests.
public final class ReadOnlyApis {

  private static final Set<ApiKeys> APIS =
      EnumSet.of(
          ApiKeys.METADATA,
          ApiKeys.DESCRIBE_CLUSTER,
          ApiKeys.DESCRIBE_CLIENT_QUOTAS,
          ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
          ApiKeys.DESCRIBE_DELEGATION_TOKEN,
          ApiKeys.DESCRIBE_QUORUM,
          ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
          ApiKeys.STREAMS_GROUP_DESCRIBE,
          ApiKeys.LIST_PARTITION_REASSIGNMENTS,
          ApiKeys.FIND_COORDINATOR,
          ApiKeys.OFFSET_FOR_LEADER_EPOCH,
          ApiKeys.DESCRIBE_ACLS,
          ApiKeys.DESCRIBE_CONFIGS,
          ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
          ApiKeys.DESCRIBE_LOG_DIRS,
          ApiKeys.DESCRIBE_PRODUCERS,
          ApiKeys.DESCRIBE_GROUPS,
          ApiKeys.DESCRIBE_TRANSACTIONS,
          ApiKeys.CONSUMER_GROUP_DESCRIBE,
          ApiKeys.SHARE_GROUP_DESCRIBE,
          ApiKeys.LIST_GROUPS,
          ApiKeys.LIST_TRANSACTIONS,
          ApiKeys.LIST_CONFIG_RESOURCES,
          ApiKeys.LIST_OFFSETS,
          ApiKeys.OFFSET_FETCH);

  private ReadOnlyApis() {}

  public static boolean contains(ApiKeys api) {
    return APIS.contains(api);
  }
}
