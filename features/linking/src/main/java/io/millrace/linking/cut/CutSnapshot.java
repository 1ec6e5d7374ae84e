package io.millrace.linking.cut;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Everything that a failover needs, and from which [ClosedCut] continues after a restart.
///
/// @param groupOffsets at the cut, of groups that commit offsets in transactions
public record CutSnapshot(
    Map<TopicPartition, PartitionCut> partitions,
    List<CommittedOffset> groupOffsets,
    Guarantee guarantee) {

  public static final CutSnapshot EMPTY =
      new CutSnapshot(Map.of(), List.of(), new Guarantee(false, List.of(), List.of()));

  /// Which transactions the cut keeps whole.
  ///
  /// @param established false while the cut may split transactions that were read only in part
  /// @param untrackedTopics topics outside the cut that share transactions with topics in it
  public record Guarantee(
      boolean established, List<Uncertain> uncertain, List<String> untrackedTopics) {

    /// The transactional ids whose transactions are atomic only per partition.
    public List<String> uncoveredIds() {
      return uncertain.stream()
          .map(Uncertain::transactionalId)
          .filter(Objects::nonNull)
          .distinct()
          .sorted()
          .toList();
    }
  }

  /// A producer whose markers may be miscounted.
  ///
  /// @param transactionalId null unless the producer is known to reuse its epoch
  public record Uncertain(ProducerEpoch producer, @Nullable String transactionalId) {}
}
