package io.millrace.network.request.message;

import org.apache.kafka.common.protocol.ApiKeys;

/// Which requests start while earlier ones of their connection wait for their answer. All others
/// are handled strictly one after the other, as Kafka does, since their effects may depend on the
/// request before.
public final class Overlap {

  private Overlap() {}

  /// @param api of the request that has arrived
  /// @param behind the API of the last request that is not answered yet
  public static boolean mayStart(short api, short behind) {
    return (api == ApiKeys.PRODUCE.id && behind == ApiKeys.PRODUCE.id)
        || isOrderedByController(api)
        || isOrderedByShard(api);
  }

  /// Whether clients send requests that may start behind one of this API.
  public static boolean isPossible(short behind) {
    return behind == ApiKeys.PRODUCE.id
        || isOrderedByController(behind)
        || isOrderedByShard(behind);
  }

  /// What brokers ask of transaction and share coordinators and tell partitions, for many clients
  /// over one connection. Each waits for a commit; a shard and a partition take what comes in its
  /// order.
  private static boolean isOrderedByShard(short api) {
    return api == ApiKeys.ADD_PARTITIONS_TO_TXN.id
        || api == ApiKeys.WRITE_TXN_MARKERS.id
        || (api >= ApiKeys.INITIALIZE_SHARE_GROUP_STATE.id
            && api <= ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY.id);
  }

  /// What brokers tell the controller, which has a queue of its own. Answers wait for commits, and
  /// so for the leader's disk; were requests to wait for answers, a broker that tells again and
  /// again that it lives would count as silent.
  private static boolean isOrderedByController(short api) {
    return api == ApiKeys.BROKER_HEARTBEAT.id
        || api == ApiKeys.ALTER_PARTITION.id
        || api == ApiKeys.ASSIGN_REPLICAS_TO_DIRS.id
        || api == ApiKeys.ALLOCATE_PRODUCER_IDS.id;
  }
}
