package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;

/// What is read was sent, and to that partition.
public final class NothingInvented {

  private NothingInvented() {}

  /// A record was read that no simulated client can have written.
  public static InvariantBroken unknown(Object record) {
    return new InvariantBroken(
        NothingInvented.class, "a record was read that nobody wrote: " + record);
  }

  /// @param sent how many records the producer has sent to the partition
  static void check(
      String reader, TopicPartition partition, long offset, Written record, int sent) {
    if (record.partition() != partition.partition() || record.number() >= sent) {
      throw new InvariantBroken(
              NothingInvented.class,
              String.format(
                  "%s read %s at %d of %s: never sent", reader, record, offset, partition))
          .at(partition, offset);
    }
  }
}
