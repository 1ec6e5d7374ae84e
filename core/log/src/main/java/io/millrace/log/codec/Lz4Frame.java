package io.millrace.log.codec;

import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/// Decompresses an LZ4 frame of independent blocks straight into a buffer, for [Decompressor].
///
/// A frame is: magic, flags, block size, optional content size (8), header checksum (1), blocks, an
/// end mark, optional content checksum. A block is: size, data, optional checksum. Like Kafka, this
/// ignores the content's size and checksum.
final class Lz4Frame {

  private static final int MAGIC = 0x184d2204;

  /// Version 1 and independent blocks.
  private static final int REQUIRED_FLAGS = 0x60;

  private static final int BLOCK_CHECKSUM = 0x10;
  private static final int CONTENT_SIZE = 0x08;
  private static final int CONTENT_CHECKSUM = 0x04;

  /// The low two of bits 4 to 6 choose between 64 KiB, 256 KiB, 1 MiB and 4 MiB.
  private static final int BLOCK_SIZES = 0x30;

  private static final int SMALLEST_BLOCK_SIZE = 0x40;

  private static final LZ4SafeDecompressor BLOCKS = LZ4Factory.fastestInstance().safeDecompressor();
  private static final XXHash32 CHECKSUM = XXHashFactory.fastestInstance().hash32();

  private Lz4Frame() {}

  /// @return whether `in` was exactly one valid frame
  static boolean decompress(ByteBuffer in, ByteBuffer out) {
    if (readInt(in) != MAGIC) {
      return false;
    }
    int start = in.position();
    int flags = in.get();
    int blockSize = in.get();
    int headerBytes = 2 + ((flags & CONTENT_SIZE) == 0 ? 0 : Long.BYTES);
    if ((flags & ~(BLOCK_CHECKSUM | CONTENT_SIZE | CONTENT_CHECKSUM)) != REQUIRED_FLAGS
        || (blockSize & ~BLOCK_SIZES) != SMALLEST_BLOCK_SIZE
        || in.position(start + headerBytes).get()
            != (byte) (CHECKSUM.hash(in, start, headerBytes, 0) >> 8)) {
      return false;
    }
    int maxBlockBytes = 1 << (8 + 2 * (blockSize >> 4));
    for (int header = readInt(in); header != 0; header = readInt(in)) {
      int at = in.position();
      int size = header & Integer.MAX_VALUE;
      if (size > Math.min(maxBlockBytes, in.remaining())) {
        return false;
      }
      int length = size;
      if (header < 0) {
        out.put(out.position(), in, at, size);
      } else {
        int room = Math.min(maxBlockBytes, out.remaining());
        length = BLOCKS.decompress(in, at, size, out, out.position(), room);
      }
      out.position(out.position() + length);
      in.position(at + size);
      if (length == 0
          || ((flags & BLOCK_CHECKSUM) != 0 && readInt(in) != CHECKSUM.hash(in, at, size, 0))) {
        return false;
      }
    }
    return in.remaining() == ((flags & CONTENT_CHECKSUM) == 0 ? 0 : Integer.BYTES);
  }

  private static int readInt(ByteBuffer in) {
    return Integer.reverseBytes(in.getInt());
  }
}
