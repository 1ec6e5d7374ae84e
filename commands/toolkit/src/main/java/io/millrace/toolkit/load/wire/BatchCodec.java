package io.millrace.toolkit.load.wire;

import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/// Writes the batches of a load, and checks those that are fetched. Belongs to one loop.
public interface BatchCodec {
  /// Receives the contents of a partition in the order of their offsets.
  interface Receiver {
    /// @param record valid during the call
    void onRecord(LoadRecord record);

    /// A batch that has a due time, and whose records are not decoded.
    void onBatch(long dueNanos);

    void onCorrupt();
  }

  /// The records in each batch.
  int records();

  /// An upper bound for the size of a batch.
  int maxBytes();

  /// The size of the Fetch responses to request. A broker always returns the first batch.
  int fetchBytes();

  default int randomPartition(RandomGenerator random, int partitions) {
    return random.nextInt(partitions);
  }

  /// A retry gets the same bytes: Millrace rejects other content under the same sequence number.
  ///
  /// @return valid until the next call
  ByteBuffer encode(long producerId, short producerEpoch, LoadRecord first);

  /// Reads the records at or after `offset`. A truncated last batch is left for the next fetch.
  ///
  /// @return the offset to fetch next
  long read(ByteBuffer in, long offset, Receiver receiver);
}
