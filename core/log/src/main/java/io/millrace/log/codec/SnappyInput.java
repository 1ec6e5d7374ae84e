package io.millrace.log.codec;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/// Decompresses snappy as a stream. Reads both forms that clients send: snappy-java's frame of many
/// blocks (Java, librdkafka, Sarama), and one bare block (franz-go, kafkajs).
///
/// snappy-java itself decompresses a block as a whole, into as much memory as the block claims.
/// Here memory follows what comes out, and stays at what later copies may refer to.
///
/// A block is: uncompressed length (varint), then elements. The low two bits of an element's first
/// byte say what follows: 0 a literal, 1 to 3 a copy of earlier output with an offset of 1, 2 or 4
/// bytes.
final class SnappyInput extends InputStream {

  /// 0x82, "SNAPPY", 0.
  private static final long FRAME_MAGIC = 0x82534e4150505900L;

  private static final int FRAME_HEADER_BYTES = 16;

  private static final int SMALLEST_WINDOW = 1 << 10;
  private static final int FIRST_WINDOW = 1 << 16;

  /// Decompressed at once.
  private static final int STEP = 1 << 14;

  private final ByteBuffer in;
  private final boolean framed;

  /// Where the current block ends in the input.
  private int blockEnd;

  /// The block's claim, which must come true.
  private long blockBytes;

  /// A ring: byte `n` of the block's output lies at `n & (length - 1)`. It grows before it is
  /// written round for the first time.
  private byte[] window = {};

  private long written;
  private long read;

  /// What is left of the element that is being written.
  private int literalLeft;

  private int copyLeft;
  private int copyOffset;

  /// @param in from position to limit; not moved
  SnappyInput(ByteBuffer in) throws IOException {
    this.in = in.duplicate();
    blockEnd = in.position();
    framed = skipFrameHeader(this.in);
    if (framed) {
      blockEnd = this.in.position();
    } else if (in.hasRemaining()) {
      beginBlock(in.limit());
    }
  }

  /// Moves past the header of snappy-java's frame: magic, version, and the oldest compatible
  /// version.
  ///
  /// @return false if there is none at the position
  static boolean skipFrameHeader(ByteBuffer in) {
    int at = in.position();
    if (in.remaining() < FRAME_HEADER_BYTES || in.getLong(at) != FRAME_MAGIC) {
      return false;
    }
    in.position(at + FRAME_HEADER_BYTES);
    return true;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    while (read == written) {
      if (written < blockBytes) {
        decompress();
      } else if (!nextBlock()) {
        return -1;
      }
    }
    int from = (int) (read & (window.length - 1));
    int n = (int) Math.min(Math.min(length, written - read), window.length - from);
    System.arraycopy(window, from, into, offset, n);
    read += n;
    return n;
  }

  private boolean nextBlock() throws IOException {
    if (in.position() != blockEnd) {
      throw new IOException("a snappy block is longer than it claims");
    }
    while (framed && in.hasRemaining()) {
      if (in.remaining() < Integer.BYTES) {
        throw new IOException("a snappy frame is truncated");
      }
      // Streams may have been put together, each with its header.
      int at = in.position();
      if (skipFrameHeader(in)) {
        // snappy-java checks the version in every header but the first.
        if (in.getInt(at + Long.BYTES) < 1) {
          throw new IOException("a snappy frame has an invalid version");
        }
        continue;
      }
      int size = in.getInt();
      if (size < 0 || size > in.remaining()) {
        throw new IOException("a snappy block claims " + size + " bytes of " + in.remaining());
      }
      beginBlock(in.position() + size);
      return true;
    }
    return false;
  }

  private void beginBlock(int end) throws IOException {
    blockEnd = end;
    written = 0;
    read = 0;
    blockBytes = 0;
    for (int shift = 0; ; shift += 7) {
      int b = next();
      blockBytes |= (long) (b & 0x7f) << shift;
      if ((b & 0x80) == 0) {
        break;
      }
      if (shift >= 28) {
        throw new IOException("a snappy block has no length");
      }
    }
    int first = (int) Math.max(SMALLEST_WINDOW, Math.min(blockBytes, FIRST_WINDOW));
    if (window.length < first) {
      window = new byte[Integer.highestOneBit(first - 1) << 1];
    }
  }

  /// Writes about a [#STEP] into the window, all of which has been read.
  private void decompress() throws IOException {
    long until = Math.min(blockBytes, written + STEP);
    while (written < until) {
      if (literalLeft > 0) {
        literal();
      } else if (copyLeft > 0) {
        copy();
      } else {
        element();
      }
    }
    if (written == blockBytes && (literalLeft > 0 || copyLeft > 0)) {
      throw new IOException("a snappy block is longer than it claims");
    }
  }

  private void element() throws IOException {
    int tag = next();
    switch (tag & 3) {
      case 0 -> {
        int length = tag >>> 2;
        if (length >= 60) {
          length = number(length - 59);
        }
        if (length < 0 || length >= blockEnd - in.position()) {
          throw new IOException("a snappy literal extends past its block");
        }
        literalLeft = length + 1;
      }
      case 1 -> beginCopy(4 + (tag >>> 2 & 7), (tag & 0xe0) << 3 | next());
      case 2 -> beginCopy(1 + (tag >>> 2), number(2));
      default -> beginCopy(1 + (tag >>> 2), number(4));
    }
  }

  private void beginCopy(int length, int offset) throws IOException {
    if (offset <= 0 || offset > written) {
      throw new IOException("a snappy copy has an invalid offset");
    }
    if (offset > BatchLimits.SNAPPY_WINDOW) {
      throw new IOException("a snappy copy refers to more than 16 MiB back");
    }
    copyLeft = length;
    copyOffset = offset;
  }

  private void literal() {
    int to = place();
    int n = (int) Math.min(Math.min(literalLeft, blockBytes - written), room(to));
    in.get(window, to, n);
    written += n;
    literalLeft -= n;
  }

  private void copy() {
    int to = place();
    int mask = window.length - 1;
    int from = (int) (written - copyOffset) & mask;
    int n = (int) Math.min(Math.min(copyLeft, blockBytes - written), room(to));
    if (copyOffset >= n && from + n <= window.length) {
      System.arraycopy(window, from, window, to, n);
    } else {
      // It repeats what it writes itself, or goes round.
      for (int i = 0; i < n; i++) {
        window[to + i] = window[from + i & mask];
      }
    }
    written += n;
    copyLeft -= n;
  }

  /// How much fits from `to` on without overwriting what has not been read.
  private int room(int to) {
    return Math.min(window.length - to, (int) (window.length - (written - read)));
  }

  /// Where the next byte goes.
  private int place() {
    if (written == window.length && window.length < BatchLimits.SNAPPY_WINDOW) {
      window = Arrays.copyOf(window, window.length * 2);
    }
    return (int) (written & (window.length - 1));
  }

  private int number(int bytes) throws IOException {
    int value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= next() << 8 * i;
    }
    return value;
  }

  private int next() throws IOException {
    if (in.position() >= blockEnd) {
      throw new IOException("a snappy block is truncated");
    }
    return in.get() & 0xff;
  }
}
