package io.millrace.directories.scrub;

import io.millrace.log.segment.CorruptRange;
import org.apache.kafka.common.TopicPartition;

/// Hears of corrupt ranges. Called on a worker, without any guard; every pass tells again of what
/// is still corrupt.
@FunctionalInterface
public interface ScrubListener {

  void onCorruption(TopicPartition partition, CorruptRange range);
}
