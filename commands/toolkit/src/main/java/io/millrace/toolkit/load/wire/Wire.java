package io.millrace.toolkit.load.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Kafka's length prefixes and tagged fields, at the position of a buffer.
public final class Wire {
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private boolean flexible;

  /// @param flexible whether the message's version has compact lengths and tagged fields
  public Wire over(ByteBuffer buffer, boolean flexible) {
    this.buffer = buffer;
    this.flexible = flexible;
    return this;
  }

  /// The length of an array or a byte field; 0 for null.
  public int length() {
    return Math.max(0, flexible ? ByteUtils.readUnsignedVarint(buffer) - 1 : buffer.getInt());
  }

  public Wire skip(int bytes) {
    buffer.position(buffer.position() + bytes);
    return this;
  }

  public Wire skipString() {
    return skip(flexible ? length() : Math.max(0, buffer.getShort()));
  }

  public Wire skipTags() {
    for (int left = flexible ? ByteUtils.readUnsignedVarint(buffer) : 0; left > 0; left--) {
      ByteUtils.readUnsignedVarint(buffer);
      skip(ByteUtils.readUnsignedVarint(buffer));
    }
    return this;
  }

  /// @param length of an array or a byte field; -1 for null
  public Wire putLength(int length) {
    if (flexible) {
      ByteUtils.writeUnsignedVarint(length + 1, buffer);
    } else {
      buffer.putInt(length);
    }
    return this;
  }

  /// @param length -1 for null
  public Wire putStringLength(int length) {
    if (flexible) {
      return putLength(length);
    }
    buffer.putShort((short) length);
    return this;
  }

  public Wire putNoTags() {
    if (flexible) {
      buffer.put((byte) 0);
    }
    return this;
  }
}
