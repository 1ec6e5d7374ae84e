package io.millrace.runtime.scheduling;

/// The kinds of work that share a busy loop, each in proportion to its weight.
public enum WorkClass {

  /// Traffic between nodes. Its requests never queue; only the backlog of a follower does.
  CLUSTER(8),

  /// Produce and Fetch.
  DATA(4),

  /// Groups and transactions.
  COORDINATION(2),

  /// All other requests, and TLS handshakes in progress.
  METADATA(2),

  /// The first step of a TLS handshake. In one queue with the later steps, a storm of clients would
  /// wait several times, time out and start again.
  NEW_CONNECTION(1),

  /// Sending older records to consumers.
  BACKLOG(2);

  final int weight;

  WorkClass(int weight) {
    this.weight = weight;
  }
}
