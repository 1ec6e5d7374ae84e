package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;

/// A client gets a batch with a wrong checksum only if a fault has corrupted one.
public final class ChecksumsHold {
  private ChecksumsHold() {}

  public static InvariantBroken broken(String reader, TopicPartition partition, Object cause) {
    return new InvariantBroken(
        ChecksumsHold.class, reader + " was sent a damaged batch of " + partition + ": " + cause);
  }
}
