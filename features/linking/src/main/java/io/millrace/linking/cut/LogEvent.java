package io.millrace.linking.cut;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// A batch or record that matters to the cut.
public sealed interface LogEvent {

  long offset();

  /// A batch of transactional records.
  record Data(long offset, long producerId) implements LogEvent {}

  record Marker(long offset, ProducerEpoch producer, boolean commit) implements LogEvent {}

  /// @param producerId -1 outside of transactions
  record OffsetCommit(long offset, long producerId, CommittedOffset value) implements LogEvent {}

  /// @param producer as in the transaction's markers
  /// @param reusesEpoch whether other transactions may have the same epoch, as before KIP-890
  record PrepareCommit(
      long offset,
      String transactionalId,
      ProducerEpoch producer,
      boolean reusesEpoch,
      List<TopicPartition> partitions)
      implements LogEvent {}

  /// Any other state of a transactional id. It proves that earlier commits have all their markers.
  record OtherState(long offset, String transactionalId) implements LogEvent {}

  /// Compaction or retention has removed records up to and including this offset.
  record Gap(long offset) implements LogEvent {}
}
