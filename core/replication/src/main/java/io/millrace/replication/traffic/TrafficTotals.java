package io.millrace.replication.traffic;

/// What went in and out, and how often the ISR of led partitions changed. Only ever grows.
///
/// @param recordsIn appended for clients and coordinators, by their batches' offsets
/// @param bytesOut read by clients
/// @param isrShrinks replicas that left the ISR while this broker led
/// @param produceRequests appends for clients, those that were refused among them
/// @param fetchRequests looks at the partition for clients and followers
/// @param failedProduceRequests refused for another reason than a broker's that leads no more, as
///   in Kafka
/// @param bytesRejected of batches above `max.message.bytes`
public record TrafficTotals(
    long recordsIn,
    long bytesIn,
    long bytesOut,
    long replicationBytesIn,
    long replicationBytesOut,
    long isrShrinks,
    long isrExpands,
    long produceRequests,
    long fetchRequests,
    long failedProduceRequests,
    long failedFetchRequests,
    long bytesRejected) {

  public static final TrafficTotals NONE = new TrafficTotals(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  @SuppressWarnings("ReferenceEquality") // Each topic's sum begins with this very object.
  public TrafficTotals plus(TrafficTotals more) {
    if (this == NONE) {
      return more;
    }
    return new TrafficTotals(
        recordsIn + more.recordsIn,
        bytesIn + more.bytesIn,
        bytesOut + more.bytesOut,
        replicationBytesIn + more.replicationBytesIn,
        replicationBytesOut + more.replicationBytesOut,
        isrShrinks + more.isrShrinks,
        isrExpands + more.isrExpands,
        produceRequests + more.produceRequests,
        fetchRequests + more.fetchRequests,
        failedProduceRequests + more.failedProduceRequests,
        failedFetchRequests + more.failedFetchRequests,
        bytesRejected + more.bytesRejected);
  }
}
