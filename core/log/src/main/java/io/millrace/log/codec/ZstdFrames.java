package io.millrace.log.codec;

import static io.millrace.log.codec.UnreadableBatchException.malformed;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Walks the frames of a zstd stream (RFC 8878) by their headers, decompressing nothing.
///
/// The decoder allocates a window of the size that a frame's header names. So that is looked at
/// before.
final class ZstdFrames {

  private static final int MAGIC = 0xfd2fb528;
  private static final int SKIPPABLE_MAGIC = 0x184d2a50;
  private static final int SKIPPABLE_MASK = 0xfffffff0;

  private static final int SINGLE_SEGMENT = 0x20;
  private static final int CHECKSUM = 0x04;
  private static final int[] DICTIONARY_ID_BYTES = {0, 1, 2, 4};
  private static final int[] CONTENT_SIZE_BYTES = {0, 2, 4, 8};

  private static final int BLOCK_HEADER_BYTES = 3;
  private static final int RLE_BLOCK = 1;

  private final ByteBuffer in;

  private ZstdFrames(ByteBuffer in) {
    this.in = in.slice().order(ByteOrder.LITTLE_ENDIAN);
  }

  /// The largest window that a frame asks for.
  static long largestWindow(ByteBuffer stream) throws UnreadableBatchException {
    return new ZstdFrames(stream).walk();
  }

  private long walk() throws UnreadableBatchException {
    long largest = 0;
    while (in.hasRemaining()) {
      int magic = (int) number(4);
      if ((magic & SKIPPABLE_MASK) == SKIPPABLE_MAGIC) {
        skip(number(4));
      } else if (magic == MAGIC) {
        largest = Math.max(largest, frame());
      } else {
        throw malformed("no zstd frame where one should begin");
      }
    }
    return largest;
  }

  private long frame() throws UnreadableBatchException {
    int descriptor = (int) number(1);
    boolean single = (descriptor & SINGLE_SEGMENT) != 0;
    long window = single ? 0 : window((int) number(1));
    skip(DICTIONARY_ID_BYTES[descriptor & 3]);
    int sizeFlag = descriptor >>> 6;
    long contentSize = number(sizeFlag == 0 && single ? 1 : CONTENT_SIZE_BYTES[sizeFlag]);
    if (single) {
      window = contentSize < 0 ? Long.MAX_VALUE : contentSize;
    }
    boolean last;
    do {
      int header = (int) number(BLOCK_HEADER_BYTES);
      last = (header & 1) != 0;
      skip((header >>> 1 & 3) == RLE_BLOCK ? 1 : header >>> 3);
    } while (!last);
    skip((descriptor & CHECKSUM) != 0 ? 4 : 0);
    return window;
  }

  private static long window(int descriptor) {
    long base = 1L << 10 + (descriptor >>> 3);
    return base + base / 8 * (descriptor & 7);
  }

  private long number(int bytes) throws UnreadableBatchException {
    if (bytes > in.remaining()) {
      throw malformed("a zstd frame is truncated");
    }
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= (in.get() & 0xffL) << 8 * i;
    }
    return value;
  }

  private void skip(long bytes) throws UnreadableBatchException {
    if (bytes > in.remaining()) {
      throw malformed("a zstd frame is truncated");
    }
    in.position(in.position() + (int) bytes);
  }
}
