package io.millrace.simulation.client.producer;

import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Records that travel together, and stay together whenever they are sent again.
///
/// @param sequence of the first record
record ProducerBatch(
    TopicPartition partition,
    int sequence,
    BatchWriter.Receipt receipt,
    List<SimpleRecord> records,
    boolean compressed) {

  private static final int GZIP_FLAGS_AT = BatchHeader.SIZE + 3;
  private static final int GZIP_NAME_AT = BatchHeader.SIZE + 10;
  private static final byte GZIP_HAS_NAME = 0x08;

  /// @param producerId -1 for a producer without
  MemoryRecords encode(long producerId, short producerEpoch) {
    Compression compression = compressed ? Compression.gzip().build() : Compression.NONE;
    SimpleRecord[] encoded = records.toArray(SimpleRecord[]::new);
    MemoryRecords batch =
        producerId < 0
            ? MemoryRecords.withRecords(compression, encoded)
            : MemoryRecords.withIdempotentRecords(
                compression, producerId, producerEpoch, sequence, encoded);
    return compressed ? asOtherClients(batch) : batch;
  }

  /// Every second batch lacks its max timestamp. Every third has a file name in its gzip header,
  /// which makes a worker validate it.
  private MemoryRecords asOtherClients(MemoryRecords batch) {
    ByteBuffer original = batch.buffer();
    int nameBytes = sequence % 3 == 0 ? 1 : 0;
    int size = original.remaining() + nameBytes;
    ByteBuffer bytes =
        ByteBuffer.allocate(size)
            .put(0, original, 0, GZIP_NAME_AT)
            .put(GZIP_NAME_AT + nameBytes, original, GZIP_NAME_AT, original.limit() - GZIP_NAME_AT)
            .put(GZIP_FLAGS_AT, nameBytes > 0 ? GZIP_HAS_NAME : 0);
    CRC32C crc = new CRC32C();
    BatchHeader.setRecords(bytes, 0, size, CompressionType.GZIP.id, records.size());
    BatchHeader.setMaxTimestamp(
        bytes, 0, size, false, sequence % 2 == 0 ? -1 : records.getLast().timestamp(), crc);
    BatchHeader.seal(bytes, 0, size, crc);
    return MemoryRecords.readableRecords(bytes);
  }
}
