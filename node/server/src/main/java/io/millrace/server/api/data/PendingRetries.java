package io.millrace.server.api.data;

import io.millrace.replication.partition.AppendResult;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// The partitions for which one connection's transactional producer must retry a batch.
///
/// While a coordinator moves, the verification can fail for one batch and succeed for the next one
/// in flight. The log then reports a sequence gap, which is fatal to librdkafka before 2.3. Such
/// batches get a retriable error instead.
final class PendingRetries {

  /// An idempotent producer has at most five batches in flight. A gap that lasts longer is real.
  private static final int MAX_FOLLOWING_BATCHES = 4;

  private final Map<TopicPartition, Integer> followingBatches = new HashMap<>();

  void onResult(TopicPartition partition, AppendResult result) {
    Integer remaining = followingBatches.remove(partition);
    Errors error = result.error();
    if (error == Errors.NOT_ENOUGH_REPLICAS) {
      followingBatches.put(partition, MAX_FOLLOWING_BATCHES);
    } else if (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER && remaining != null && remaining > 0) {
      followingBatches.put(partition, remaining - 1);
      result.refuse(Errors.NOT_ENOUGH_REPLICAS, "An earlier batch must be retried first");
    }
  }
}
