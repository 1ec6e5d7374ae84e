package io.millrace.runtime.cache;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;

/// The bytes of one loop's latest small appends, to all files. New ones overwrite the oldest.
///
/// Only the loop adds. Any thread may read without a lock: as with a sequence lock, it copies first
/// and then checks that the range was not overwritten.
public final class WriteRing {
  private final byte[] bytes;

  /// The address after the newest range, which may still be incomplete. Addresses never repeat.
  private volatile long end;

  public WriteRing(int capacity) {
    bytes = new byte[capacity];
  }

  /// @return the address of the copy
  long add(ByteBuffer src, int index, int length) {
    long address = end;
    int start = (int) (address % bytes.length);
    if (length > bytes.length - start) {
      address += bytes.length - start;
      start = 0;
    }
    end = address + length;
    VarHandle.storeStoreFence();
    src.get(index, bytes, start, length);
    return address;
  }

  /// Copies a part of one added range.
  ///
  /// @return false if it was overwritten; the bytes in `dst` are then arbitrary
  boolean copy(long address, int length, ByteBuffer dst, int index) {
    dst.put(index, bytes, (int) (address % bytes.length), length);
    VarHandle.loadLoadFence();
    return has(address);
  }

  /// Whether the range that begins here is not overwritten.
  boolean has(long address) {
    return end - address <= bytes.length;
  }
}
