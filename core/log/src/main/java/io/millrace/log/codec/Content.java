package io.millrace.log.codec;

import static io.millrace.log.codec.UnreadableBatchException.malformed;
import static io.millrace.log.codec.UnreadableBatchException.tooLarge;

import io.millrace.log.codec.UnreadableBatchException.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/// What comes out of a codec, read through one small buffer and never more than is allowed. What is
/// read can be copied on its way.
final class Content implements AutoCloseable {

  private static final int BUFFER_BYTES = 1 << 14;

  private final String codec;
  private final InputStream in;
  private final long most;
  private final long allowed;
  private final byte[] buffer;
  private int at;
  private int end;

  /// Bytes that came out before `buffer[0]`.
  private long before;

  private @Nullable OutputStream copy;
  private int copiedTo;

  private Content(String codec, InputStream in, int bufferBytes, long most, long allowed) {
    this.codec = codec;
    this.in = in;
    this.buffer = new byte[bufferBytes];
    this.most = Math.min(most, allowed);
    this.allowed = allowed;
  }

  /// @param codec id in `CompressionType`
  /// @param compressed from position to limit; not moved
  /// @param most bytes that this reader takes
  /// @param allowed bytes that may come out at all
  static Content open(int codec, byte magic, ByteBuffer compressed, long most, long allowed)
      throws UnreadableBatchException {
    if (codec > CompressionType.ZSTD.id) {
      throw malformed("unknown codec " + codec);
    }
    CompressionType type = CompressionType.forId(codec);
    long bound = allowed;
    if (type == CompressionType.ZSTD
        && ZstdFrames.largestWindow(compressed) > BatchLimits.ZSTD_WINDOW) {
      // The decoder touches of its window what comes out.
      bound = Math.min(allowed, BatchLimits.ZSTD_WINDOW);
    }
    try {
      InputStream in =
          type == CompressionType.SNAPPY
              ? new SnappyInput(compressed)
              : Compression.of(type)
                  .build()
                  .wrapForInput(compressed.duplicate(), magic, SharedBuffers.INSTANCE);
      // Compaction opens many small batches that no codec has touched.
      int bufferBytes =
          type == CompressionType.NONE
              ? Math.clamp(compressed.remaining(), 1, BUFFER_BYTES)
              : BUFFER_BYTES;
      return new Content(type.name, in, bufferBytes, most, bound);
    } catch (IOException | RuntimeException | Error e) {
      throw failed(type.name, e);
    }
  }

  /// What a codec threw, at bytes that a client chose.
  static UnreadableBatchException failed(String codec, Throwable thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof LinkageError) {
        return new UnreadableBatchException(
            Reason.NO_CODEC, "The native library of " + codec + " cannot be loaded here", thrown);
      }
    }
    return new UnreadableBatchException(
        Reason.MALFORMED, "invalid " + codec + " data: " + thrown.getMessage(), thrown);
  }

  /// Bytes read so far.
  long position() {
    return before + at;
  }

  /// Throws where so many bytes more are too many.
  void expect(long more) throws UnreadableBatchException {
    if (more > allowed - position()) {
      throw tooLarge("the declared or decompressed size is more than " + allowed + " bytes");
    }
    if (more > most - position()) {
      throw new UnreadableBatchException(Reason.LONG, "more than " + most + " bytes");
    }
  }

  /// From now on what is read is written there, too.
  void copyTo(@Nullable OutputStream target) throws UnreadableBatchException {
    passOn();
    copy = target;
    copiedTo = at;
  }

  private void passOn() throws UnreadableBatchException {
    if (copy != null && at > copiedTo) {
      write(copy, ByteBuffer.wrap(buffer, copiedTo, at - copiedTo));
    }
    copiedTo = at;
  }

  /// Writes to another codec, whose errors cost no more than those of this one.
  void write(OutputStream target, ByteBuffer bytes) throws UnreadableBatchException {
    try {
      target.write(bytes.array(), bytes.position(), bytes.remaining());
    } catch (IOException | RuntimeException | Error e) {
      throw failed("the new codec", e);
    }
  }

  boolean isAtEnd() throws UnreadableBatchException {
    return at == end && !fill();
  }

  private boolean fill() throws UnreadableBatchException {
    passOn();
    before += end;
    at = 0;
    end = 0;
    copiedTo = 0;
    int n;
    try {
      n = in.read(buffer, 0, buffer.length);
    } catch (IOException | RuntimeException | Error e) {
      throw failed(codec, e);
    }
    if (n <= 0) {
      return false;
    }
    end = n;
    expect(n);
    return true;
  }

  byte readByte() throws UnreadableBatchException {
    if (at == end && !fill()) {
      throw malformed("the last record is truncated");
    }
    return buffer[at++];
  }

  /// A zigzag varint.
  int readInt() throws UnreadableBatchException {
    int b = readByte();
    int raw = b & 0x7f;
    for (int shift = 7; b < 0; shift += 7) {
      if (shift > 28) {
        throw malformed("a number has too many bytes");
      }
      b = readByte();
      raw |= (b & 0x7f) << shift;
    }
    return raw >>> 1 ^ -(raw & 1);
  }

  /// A zigzag varlong.
  long readLong() throws UnreadableBatchException {
    int b = readByte();
    long raw = b & 0x7f;
    for (int shift = 7; b < 0; shift += 7) {
      if (shift > 63) {
        throw malformed("a number has too many bytes");
      }
      b = readByte();
      raw |= (b & 0x7fL) << shift;
    }
    return raw >>> 1 ^ -(raw & 1);
  }

  /// Goes on behind the next `length` bytes, which must be there.
  void skip(long length) throws UnreadableBatchException {
    for (long left = length; left > 0; ) {
      if (at == end && !fill()) {
        throw malformed("the last record is truncated");
      }
      int n = (int) Math.min(left, end - at);
      at += n;
      left -= n;
    }
  }

  /// Puts more into `into`, which grows with what is really there.
  ///
  /// @param length at most what the caller is willing to hold
  /// @return the buffer, or a larger one with the same in front, behind what was read
  ByteBuffer read(ByteBuffer into, int length) throws UnreadableBatchException {
    ByteBuffer target = into;
    for (int left = length; left > 0; ) {
      if (at == end && !fill()) {
        throw malformed("the last record is truncated");
      }
      int n = Math.min(left, end - at);
      if (target.remaining() < n) {
        long larger = Math.max(target.position() + (long) n, 2L * target.capacity());
        int most = target.position() + left;
        target = ByteBuffer.allocate((int) Math.min(most, larger)).put(target.flip());
      }
      target.put(buffer, at, n);
      at += n;
      left -= n;
    }
    return target;
  }

  @Override
  public void close() {
    try {
      in.close();
    } catch (IOException | RuntimeException | Error e) {
      // Nothing more is wanted of it.
    }
  }
}
