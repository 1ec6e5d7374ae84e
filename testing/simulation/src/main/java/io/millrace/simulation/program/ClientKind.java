package io.millrace.simulation.program;

/// The clients of a shared topic. Producers run in every cluster all the time. Consumers run where
/// the topic is writable, unless noted.
public enum ClientKind {
  /// Retries with `acks=all`, without a producer id.
  PLAIN,
  IDEMPOTENT,
  /// Idempotent, and deletes some of its keys with tombstones.
  DELETER,
  TRANSACTIONAL,
  /// Without KIP-890.
  OLD_TRANSACTIONAL,
  /// Copies one partition to another, exactly once.
  COPIER,
  CONSUMER,
  /// One independent consumer in each cluster, mirrors included, all with the same group id.
  REGIONAL_CONSUMER,
  SHARE_CONSUMER,
  /// A group member that subscribes to every name that begins with the topic's.
  PATTERN_CONSUMER,
  /// Authenticated readers in each cluster: the subject of the operator's ACLs, and a user without
  /// ACLs.
  GUEST;

  public boolean hasGroup() {
    return !isProducer() && this != GUEST;
  }

  public boolean isProducer() {
    return compareTo(OLD_TRANSACTIONAL) <= 0;
  }

  public boolean isTransactional() {
    return this == TRANSACTIONAL || this == OLD_TRANSACTIONAL || this == COPIER;
  }

  /// The partition that a consumer reads.
  public int input() {
    return this == COPIER ? 0 : this == SHARE_CONSUMER ? 2 : 1;
  }
}
