package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/// Where nobody writes in transactions, `read_committed` reads to the high watermark, and nothing
/// counts as aborted.
public final class StableIsCommitted {

  private StableIsCommitted() {}

  public static void check(String reader, TopicPartition partition, PartitionData told) {
    boolean aborted = told.abortedTransactions() != null && !told.abortedTransactions().isEmpty();
    if (aborted || told.lastStableOffset() != told.highWatermark()) {
      throw new InvariantBroken(
          StableIsCommitted.class,
          reader + " is told of a transaction in " + partition + ": " + told);
    }
  }
}
