package io.millrace.toolkit.txn;

import io.millrace.toolkit.Json;
import java.util.Map;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;

/// A transaction that a partition holds open.
///
/// @param producer what the partition's leader knows of its producer
public record OpenTransaction(TopicPartition partition, ProducerState producer) {

  long startOffset() {
    return producer.currentTransactionStartOffset().orElse(-1);
  }

  /// What a marker needs that ends it.
  public AbortTransactionSpec abortion() {
    return new AbortTransactionSpec(
        partition,
        producer.producerId(),
        (short) producer.producerEpoch(),
        producer.coordinatorEpoch().orElse(0));
  }

  public Map<String, Object> toJson() {
    return Json.object(
        "topic", partition.topic(),
        "partition", partition.partition(),
        "producer_id", producer.producerId(),
        "producer_epoch", producer.producerEpoch(),
        "start_offset", startOffset(),
        "last_write_ms", producer.lastTimestamp());
  }

  @Override
  public String toString() {
    return partition
        + "  from offset "
        + startOffset()
        + "  producer "
        + producer.producerId()
        + " epoch "
        + producer.producerEpoch();
  }
}
