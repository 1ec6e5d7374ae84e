package io.millrace.admin.sizing;

import io.millrace.metadata.placement.ReplicaPeers;

/// The replication frames and consumer fetches that produce requests cause, if they arrive at
/// random.
///
/// @param nodes online nodes
public record RequestRates(
    double nodes, long partitions, double producePerSecond, double batchesPerRequest) {
  /// The least time between two frames of a stream, or two fetches of a connection. It is also the
  /// tick of the frames of a loop that is as busy as a sizing permits.
  private static final double ROUND_TRIP_SECONDS = 0.0005;

  /// @param replicas online replicas per partition, on average
  /// @param cores per node
  public double framesPerSecond(double replicas, double cores) {
    double followers = replicas - 1;
    if (followers <= 0) {
      return 0;
    }
    double leaders = Math.min(nodes, (double) partitions);
    double peers = Math.clamp(nodes - 1, 1, ReplicaPeers.MAX);
    double streams = Math.min(leaders * peers * streamsPerPeer(cores), partitions * followers);
    // The batches of one request share a frame if they share a stream.
    double arrivals = producePerSecond * Math.min(batchesPerRequest * followers, streams / leaders);
    return roundTrips(arrivals, streams);
  }

  /// The default of `num.replica.fetchers`.
  private double streamsPerPeer(double cores) {
    double loops = Math.clamp(cores - 1, 1, 64);
    return Math.max(1, Math.floor(Math.min(loops / 4, 2 * loops / Math.max(1, nodes - 1))));
  }

  /// Of one group, whose members fetch from each of their brokers separately.
  public double fetchesPerSecond(double members) {
    return roundTrips(
        producePerSecond * Math.min(batchesPerRequest, members),
        Math.min(members * nodes, (double) partitions));
  }

  /// Each connection has one request at a time. It returns the appends of one round trip, and waits
  /// for the next append if there were none.
  private static double roundTrips(double appendsPerSecond, double connections) {
    double perRoundTrip = appendsPerSecond / connections * ROUND_TRIP_SECONDS;
    return appendsPerSecond / (perRoundTrip + Math.exp(-perRoundTrip));
  }
}
