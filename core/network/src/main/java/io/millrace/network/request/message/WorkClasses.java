package io.millrace.network.request.message;

import io.millrace.runtime.scheduling.WorkClass;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/// The share of a busy loop that each API belongs to.
public final class WorkClasses {

  private static final Set<ApiKeys> COORDINATION =
      EnumSet.of(
          ApiKeys.JOIN_GROUP,
          ApiKeys.SYNC_GROUP,
          ApiKeys.HEARTBEAT,
          ApiKeys.LEAVE_GROUP,
          ApiKeys.CONSUMER_GROUP_HEARTBEAT,
          ApiKeys.SHARE_GROUP_HEARTBEAT,
          ApiKeys.STREAMS_GROUP_HEARTBEAT,
          ApiKeys.OFFSET_COMMIT,
          ApiKeys.OFFSET_FETCH,
          ApiKeys.INIT_PRODUCER_ID,
          ApiKeys.ADD_PARTITIONS_TO_TXN,
          ApiKeys.ADD_OFFSETS_TO_TXN,
          ApiKeys.TXN_OFFSET_COMMIT,
          ApiKeys.END_TXN);

  private WorkClasses() {}

  public static WorkClass of(ApiKeys api) {
    if (api == ApiKeys.PRODUCE
        || api == ApiKeys.FETCH
        || api == ApiKeys.SHARE_FETCH
        || api == ApiKeys.SHARE_ACKNOWLEDGE) {
      return WorkClass.DATA;
    }
    // DescribeQuorum is marked as a cluster action, but admin clients send it.
    if (api.clusterAction && api != ApiKeys.DESCRIBE_QUORUM) {
      return WorkClass.CLUSTER;
    }
    return COORDINATION.contains(api) ? WorkClass.COORDINATION : WorkClass.METADATA;
  }
}
