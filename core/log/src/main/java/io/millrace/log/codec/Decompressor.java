package io.millrace.log.codec;

import com.github.luben.zstd.ZstdDecompressCtx;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.Snappy;

/// Decompresses a small batch from the receive buffer into a reused direct buffer, with reused
/// native decoders.
///
/// This is a fast path, and rejects nothing. It *declines* input that is malformed, too long or
/// unusually framed, and [RecordStream] then decides. It must not accept what that class rejects.
///
/// Instances are pooled. There are at most as many as event loops.
public final class Decompressor implements AutoCloseable {

  /// Magic, the deflate method and no optional fields.
  private static final int GZIP_START = 0x1f8b0800;

  private static final int GZIP_HEADER_BYTES = 10;

  private static final ArrayDeque<Decompressor> POOL = new ArrayDeque<>();

  private final ByteBuffer out = ByteBuffer.allocateDirect(BatchLimits.ON_LOOP);
  private final CRC32 crc = new CRC32();
  private @Nullable ByteBuffer directCopy;
  private @Nullable Inflater inflater;
  private @Nullable ZstdDecompressCtx zstd;

  private Decompressor() {}

  /// Closing returns it to the pool.
  public static Decompressor acquire() {
    synchronized (POOL) {
      return POOL.isEmpty() ? new Decompressor() : POOL.pop();
    }
  }

  @Override
  public void close() {
    synchronized (POOL) {
      POOL.push(this);
    }
  }

  /// Decompresses the bytes between two indexes. Leaves `bytes` cleared.
  ///
  /// @param codec id in `CompressionType`
  /// @param maxBytes of the result, up to [BatchLimits#ON_LOOP]
  /// @return the result from 0 to its limit, valid until the next call; null if it is declined
  public @Nullable ByteBuffer decompress(
      int codec, ByteBuffer bytes, int from, int to, int maxBytes) {
    if (to - from > maxBytes) {
      return null;
    }
    out.clear().limit(maxBytes);
    try {
      ByteBuffer in = direct(bytes.clear().limit(to).position(from));
      boolean complete =
          switch (CompressionType.forId(codec)) {
            case NONE -> false;
            case GZIP -> gzip(in);
            case SNAPPY -> snappy(in);
            case LZ4 -> Lz4Frame.decompress(in, out);
            case ZSTD -> zstd(in);
          };
      return complete ? out.flip() : null;
    } catch (IOException
        | DataFormatException
        | UnreadableBatchException
        | RuntimeException
        | Error _) {
      // Includes reads past the end, and a native library that does not load.
      return null;
    } finally {
      bytes.clear();
    }
  }

  private ByteBuffer direct(ByteBuffer in) {
    if (in.isDirect()) {
      return in;
    }
    if (directCopy == null) {
      directCopy = ByteBuffer.allocateDirect(BatchLimits.ON_LOOP);
    }
    return directCopy.clear().put(in).flip();
  }

  /// One or more members (RFC 1952).
  private boolean gzip(ByteBuffer in) throws DataFormatException {
    if (inflater == null) {
      inflater = new Inflater(true);
    }
    do {
      if (in.getInt(in.position()) != GZIP_START) {
        return false;
      }
      int start = out.position();
      inflater.reset();
      inflater.setInput(in.position(in.position() + GZIP_HEADER_BYTES));
      int length = inflater.inflate(out);
      int limit = out.limit();
      crc.reset();
      crc.update(out.flip().position(start));
      out.limit(limit);
      if (!inflater.finished()
          || Integer.reverseBytes(in.getInt()) != (int) crc.getValue()
          || Integer.reverseBytes(in.getInt()) != length) {
        return false;
      }
    } while (in.hasRemaining());
    return true;
  }

  /// Both forms that [SnappyInput] reads.
  private boolean snappy(ByteBuffer in) throws IOException {
    if (!SnappyInput.skipFrameHeader(in)) {
      return snappyBlock(in, in.remaining());
    }
    while (in.hasRemaining()) {
      if (!snappyBlock(in, in.getInt())) {
        return false;
      }
    }
    return true;
  }

  private boolean snappyBlock(ByteBuffer in, int size) throws IOException {
    int inLimit = in.limit();
    int outLimit = out.limit();
    if (size <= 0 || size > in.remaining()) {
      return false;
    }
    // The native code writes as much as the block declares.
    int length = Snappy.uncompressedLength(in.limit(in.position() + size));
    if (length < 0 || length > out.remaining()) {
      return false;
    }
    Snappy.uncompress(in, out);
    out.limit(outLimit).position(out.position() + length);
    in.position(in.limit()).limit(inLimit);
    return true;
  }

  /// Uses the streaming call, as Java consumers do: the single call ignores the window size, and
  /// would accept frames that they cannot read.
  private boolean zstd(ByteBuffer in) throws UnreadableBatchException {
    var _ = ZstdFrames.largestWindow(in);
    if (zstd == null) {
      zstd = new ZstdDecompressCtx();
    }
    zstd.reset();
    do {
      if (!zstd.decompressDirectByteBufferStream(out, in)) {
        return false;
      }
    } while (in.hasRemaining());
    return true;
  }
}
