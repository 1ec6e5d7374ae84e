package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/// `read_committed` returns nothing from the last stable offset on. Where nobody writes in
/// transactions, that is the high watermark, and nothing counts as aborted.
public final class StableIsCommitted {

  private StableIsCommitted() {}

  public static void checkServed(TopicPartition partition, long offset, long lastStableOffset) {
    if (offset >= lastStableOffset) {
      throw new InvariantBroken(
          StableIsCommitted.class,
          partition + " is served up to " + offset + ", and stable below " + lastStableOffset);
    }
  }

  public static void check(String reader, TopicPartition partition, PartitionData told) {
    boolean aborted = told.abortedTransactions() != null && !told.abortedTransactions().isEmpty();
    if (aborted || told.lastStableOffset() != told.highWatermark()) {
      throw new InvariantBroken(
          StableIsCommitted.class,
          reader + " is told of a transaction in " + partition + ": " + told);
    }
  }
}
