package io.millrace.coordination.shard;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// Asks transactions' coordinators whether partitions take part, before anything is written there
/// (KIP-890). Any thread.
@FunctionalInterface
public interface TransactionVerifier {

  /// Asks for several partitions of one transaction.
  ///
  /// @param adds whether those that do not take part yet are to be added; older clients have added
  ///   them before
  /// @param then hears once, on any thread, what stands against which partition; of the others
  ///   nothing, or NONE
  void verify(
      String transactionalId,
      long producerId,
      short producerEpoch,
      List<TopicPartition> partitions,
      boolean adds,
      Consumer<Map<TopicPartition, Errors>> then);
}
