package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/// A response of a flexible version, while it is written.
record Response(ByteBuf bytes) {
  private static final int INITIAL_BYTES = 256;

  /// @param recordBytes how much room to add
  Response(int correlationId, int recordBytes) {
    this(ByteBufAllocator.DEFAULT.directBuffer(INITIAL_BYTES + recordBytes));
    bytes.writeInt(0).writeInt(correlationId);
    putNoTags();
  }

  /// Starts a request to another node instead.
  static Response request(ApiKeys api) {
    ByteBuf bytes = ByteBufAllocator.DEFAULT.directBuffer(INITIAL_BYTES);
    bytes.writeInt(0).writeShort(api.id).writeShort(0).writeInt(0); // size, version, correlation id
    return new Response(bytes.writeShort(-1).writeByte(0)); // no client id, no tags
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

  void putId(Uuid id) {
    bytes.writeLong(id.getMostSignificantBits()).writeLong(id.getLeastSignificantBits());
  }

  void putTopic(Uuid id, int partitions) {
    putId(id);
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
