package io.millrace.toolkit.load.wire;

/// The fields in a record's value, and its timestamp. Mutable, so that instances can be reused.
public class LoadRecord {
  /// When the schedule wanted it to be sent, by the generator's clock.
  public long dueNanos;

  /// The producer's index in the load, not its id.
  public int producer;

  public int partition;

  /// Counts the records of its producer and partition, from 0. It may overflow.
  public int sequence;

  /// Not read back, since a broker may replace it.
  public long timestampMs;
}
