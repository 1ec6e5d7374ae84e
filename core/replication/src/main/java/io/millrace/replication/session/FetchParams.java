package io.millrace.replication.session;

import io.millrace.replication.partition.ReadRequest.Isolation;

/// The part of a Fetch request that concerns its session.
public interface FetchParams {

  /// Receives the partitions of a request. The arguments are valid only during the call.
  interface Visitor {
    void onPartition(PartitionKey key, PartitionData data);

    void onForgotten(PartitionKey key);
  }

  int sessionId();

  int sessionEpoch();

  /// Negative for a consumer.
  int replicaId();

  default boolean fromFollower() {
    return replicaId() >= 0;
  }

  boolean usesTopicIds();

  Isolation isolation();

  /// False if a follower may serve the request (KIP-392).
  boolean leaderOnly();

  /// Whether the reader supports [io.millrace.replication.follower.Pipelining].
  boolean offersPipelining();

  /// Changes whenever the reader's permissions may have changed.
  long authorizationVersion();

  /// Whether a consumer's response can change without a signal from the partition or a new
  /// [#authorizationVersion]: an authorizer plug-in or a replica selector decides.
  boolean needsRefresh();

  boolean hasPartitions();

  /// Visits the requested partitions in their order, and then the forgotten ones. A call may visit
  /// only the next slice of them.
  void visitPartitions(Visitor visitor);

  /// Whether [#visitPartitions] must be called again.
  default boolean hasMoreSlices() {
    return false;
  }
}
