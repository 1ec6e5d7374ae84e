package io.millrace.toolkit.load.client;

/// How producers choose partitions and wait for acknowledgements.
public enum ProducerMode {
  /// Random partitions, with `acks=all` and one batch in flight for each. Only these producers have
  /// an id, limit their requests in flight, and obey throttle times.
  IDEMPOTENT(-1),
  /// Each partition in turn, with `acks=1`.
  ROUND_ROBIN(1),
  /// One partition for each producer, with `acks=all`.
  PINNED(-1);

  final short acks;

  ProducerMode(int acks) {
    this.acks = (short) acks;
  }
}
