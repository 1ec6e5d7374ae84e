package io.millrace.runtime.real;

import io.millrace.runtime.DirectMemoryFullException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/// Makes the buffers of connections.
final class DirectBuffers {

  private DirectBuffers() {}

  /// @throws DirectMemoryFullException where the JVM and Netty throw an `OutOfMemoryError`, which
  ///   would pass for a fault of the whole process
  static ByteBuf make(ByteBufAllocator allocator, int bytes) {
    try {
      return allocator.directBuffer(bytes, bytes);
    } catch (OutOfMemoryError e) {
      throw new DirectMemoryFullException(bytes, e);
    }
  }
}
