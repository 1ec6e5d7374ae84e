package io.millrace.admin.topic;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/// An operation needs the offsets of a partition whose leader did not return them.
public final class OffsetUnavailable extends KafkaException {
  private static final long serialVersionUID = 1;

  private final TopicPartition partition;

  OffsetUnavailable(TopicPartition partition, ApiException cause) {
    super("offsets of " + partition + ": " + cause.getMessage(), cause);
    this.partition = partition;
  }

  public TopicPartition partition() {
    return partition;
  }
}
