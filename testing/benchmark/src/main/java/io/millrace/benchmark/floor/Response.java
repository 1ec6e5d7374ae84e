package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.apache.kafka.common.Uuid;

/// A response of a flexible version, while it is written.
record Response(ByteBuf bytes) {
  private static final int INITIAL_BYTES = 256;

  /// @param recordBytes how much room to add
  Response(int correlationId, int recordBytes) {
    this(ByteBufAllocator.DEFAULT.directBuffer(INITIAL_BYTES + recordBytes));
    bytes.writeInt(0).writeInt(correlationId);
    putNoTags();
  }

  /// @param length of an array, a string or a byte field; -1 for null
  Response putLength(int length) {
    int rest = length + 1;
    for (; rest > 0x7f; rest >>>= 7) {
      bytes.writeByte(rest | 0x80);
    }
    bytes.writeByte(rest);
    return this;
  }

  void putTopic(Uuid id, int partitions) {
    bytes.writeLong(id.getMostSignificantBits()).writeLong(id.getLeastSignificantBits());
    putLength(partitions);
  }

  void putNoTags() {
    bytes.writeByte(0);
  }

  ByteBuf end() {
    putNoTags();
    return bytes.setInt(0, bytes.writerIndex() - Integer.BYTES);
  }
}
