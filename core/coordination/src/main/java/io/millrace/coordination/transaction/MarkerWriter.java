package io.millrace.coordination.transaction;

import io.millrace.coordination.log.CoordinatorLog;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.waiting.PendingAck;
import io.millrace.runtime.Clock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/// Writes the markers of transactions to partitions that this broker leads. Any thread.
public final class MarkerWriter {

  /// How a producer's transaction ended.
  ///
  /// @param epoch of the marker
  /// @param coordinatorEpoch by which markers of a former coordinator are refused
  /// @param version of transactions that the client speaks (KIP-890)
  public record Marker(
      long producerId, short epoch, int coordinatorEpoch, boolean commit, short version) {}

  private final Supplier<TopicTable> hosted;
  private final GroupCoordinator groups;
  private final Clock clock;

  /// @param groups hear of transactions with commits of offsets, and write their markers themselves
  public MarkerWriter(Supplier<TopicTable> hosted, GroupCoordinator groups, Clock clock) {
    this.hosted = hosted;
    this.groups = groups;
    this.clock = clock;
  }

  /// @param then hears once, on any thread, of NONE when the marker is committed, else why it is
  ///   not
  public void write(TopicPartition id, Marker marker, Consumer<Errors> then) {
    Partition partition = hosted.get().partition(id);
    if (partition == null) {
      then.accept(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    } else if (marker.producerId < 0 || marker.epoch < 0) {
      then.accept(Errors.INVALID_REQUEST);
    } else if (id.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
      groups
          .completeTransaction(
              id,
              marker.producerId,
              marker.epoch,
              marker.coordinatorEpoch,
              marker.commit ? TransactionResult.COMMIT : TransactionResult.ABORT,
              marker.version)
          .whenComplete((_, failure) -> then.accept(errorOf(failure)));
    } else {
      append(partition, marker, then);
    }
  }

  private static Errors errorOf(Throwable failure) {
    Errors error = failure == null ? Errors.NONE : Errors.forException(failure);
    return switch (error) {
      // The partition's leader is not ready yet, as far as whoever sends markers is concerned.
      case COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR ->
          Errors.NOT_LEADER_OR_FOLLOWER;
      default -> error;
    };
  }

  private void append(Partition partition, Marker marker, Consumer<Errors> then) {
    MemoryRecords batch =
        MemoryRecords.withEndTransactionMarker(
            clock.wallMs(),
            marker.producerId,
            marker.epoch,
            new EndTransactionMarker(
                marker.commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT,
                marker.coordinatorEpoch));
    AppendResult result = new AppendResult();
    result.acknowledgeTo(PendingAck.of(then));
    partition
        .appends()
        .append(
            batch.buffer(),
            0,
            batch.sizeInBytes(),
            (short) -1,
            CoordinatorLog.originOf(marker.version),
            ApiKeys.PRODUCE.latestVersion(),
            -1,
            result);
    if (result.awaitOffset() == AppendResult.ACKED) {
      then.accept(result.error());
    }
  }
}
