package io.millrace.admin.sizing;

import io.millrace.metadata.placement.ReplicaPeers;

/// The replication frames and consumer fetches that produce requests cause, if they arrive at
/// random.
///
/// @param nodes online nodes
public record RequestRates(
    double nodes, long partitions, double producePerSecond, double batchesPerRequest) {
  /// The least time between two frames of a stream, or two fetches of a connection.
  private static final double ROUND_TRIP_SECONDS = 0.0005;

  /// A stream with at least one batch per tick sends its frames on these ticks.
  private static final double TICKS_PER_SECOND = 500;

  /// The batches of a connection with so many requests per second never wait for a tick.
  private static final double FREQUENT_REQUESTS = 20;

  /// Nor do those of a request with more batches.
  private static final double MAX_DELAYED_BATCHES = 4;

  /// @param replicas online replicas per partition, on average
  /// @param cores per node
  public double framesPerSecond(int producers, double replicas, double cores) {
    double followers = replicas - 1;
    if (followers <= 0) {
      return 0;
    }
    double leaders = Math.min(nodes, (double) partitions);
    double peers = Math.clamp(nodes - 1, 1, ReplicaPeers.MAX);
    double streams = Math.min(leaders * peers * streamsPerPeer(cores), partitions * followers);
    // The batches of one request share a frame if they share a stream.
    double arrivals = producePerSecond * Math.min(batchesPerRequest * followers, streams / leaders);
    boolean usesTicks =
        producePerSecond / producers / leaders < FREQUENT_REQUESTS
            && batchesPerRequest <= MAX_DELAYED_BATCHES
            && producePerSecond * batchesPerRequest * followers / streams >= TICKS_PER_SECOND;
    double ticks = streams * TICKS_PER_SECOND;
    return usesTicks ? ticks * (1 - Math.exp(-arrivals / ticks)) : roundTrips(arrivals, streams);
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
