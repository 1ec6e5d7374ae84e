package io.millrace.replication.partition;

import io.millrace.log.append.AppendOrigin;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.traffic.TrafficTotals;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.Errors;

/// What went in and out of a partition since this broker hosts it. Used under the partition's
/// guard, except for the atomic counters.
final class Traffic {
  long recordsIn;
  long bytesIn;
  private final AtomicLong bytesOut = new AtomicLong();
  long replicationBytesIn;
  private final AtomicLong replicationBytesOut = new AtomicLong();
  long isrShrinks;
  long isrExpands;
  long produceRequests;
  final AtomicLong fetchRequests = new AtomicLong();
  long failedProduceRequests;
  long failedFetchRequests;
  private long bytesRejected;

  TrafficTotals totals() {
    return new TrafficTotals(
        recordsIn,
        bytesIn,
        bytesOut.get(),
        replicationBytesIn,
        replicationBytesOut.get(),
        isrShrinks,
        isrExpands,
        produceRequests,
        fetchRequests.get(),
        failedProduceRequests,
        failedFetchRequests,
        bytesRejected);
  }

  void onAppend(long records, int bytes) {
    recordsIn += records;
    bytesIn += bytes;
  }

  /// Counts an append that has its final result.
  void onProduce(AppendOrigin origin, Errors error, int bytes) {
    if (origin.isClient()) {
      produceRequests++;
      if (error != Errors.NONE) {
        failedProduceRequests += isFailure(error) ? 1 : 0;
        bytesRejected += error == Errors.MESSAGE_TOO_LARGE ? bytes : 0;
      }
    }
  }

  /// Kafka leaves out what clients know how to deal with.
  static boolean isFailure(Errors error) {
    return switch (error) {
      case NONE,
          DUPLICATE_SEQUENCE_NUMBER,
          NOT_LEADER_OR_FOLLOWER,
          OFFSET_OUT_OF_RANGE,
          MESSAGE_TOO_LARGE,
          RECORD_LIST_TOO_LARGE,
          CORRUPT_MESSAGE,
          KAFKA_STORAGE_ERROR ->
          false;
      default -> true;
    };
  }

  /// Needs no guard.
  ///
  /// @param replicaId of the follower, negative for a client
  void onRead(int replicaId, long bytes) {
    (replicaId >= 0 ? replicationBytesOut : bytesOut).addAndGet(bytes);
  }

  /// Counts how the ISR of a led partition has changed.
  void onState(LeaderState before, LeaderState now) {
    for (int broker : before.isr()) {
      isrShrinks += now.isInSync(broker) ? 0 : 1;
    }
    for (int broker : now.isr()) {
      isrExpands += before.isInSync(broker) ? 0 : 1;
    }
  }
}
