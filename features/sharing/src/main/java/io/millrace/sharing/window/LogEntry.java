package io.millrace.sharing.window;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What the order by key needs to know about consecutive offsets of a log.
public sealed interface LogEntry {
  long first();

  long last();

  /// Transaction markers and aborted records, which no replica would deliver.
  record Undeliverable(long first, long last) implements LogEntry {}

  /// A record. Keys with equal hashes share their order, which costs only parallelism.
  ///
  /// @param prefix the beginning of its key, for monitoring; null without a key
  record Key(long first, long hash, @Nullable ByteBuffer prefix) implements LogEntry {
    /// The rest of a longer key is ignored.
    public static final int HASHED_BYTES = 1 << 16;

    private static final int PREFIX_BYTES = 64;
    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /// The hash is FNV-1a. Stored state refers to it, so it must not change.
    public static Key of(long offset, byte @Nullable [] key) {
      if (key == null) {
        return new Key(offset, 0, null);
      }
      long hash = FNV_BASIS;
      for (int i = 0; i < Math.min(key.length, HASHED_BYTES); i++) {
        hash = (hash ^ Byte.toUnsignedInt(key[i])) * FNV_PRIME;
      }
      byte[] prefix = key.length > PREFIX_BYTES ? Arrays.copyOf(key, PREFIX_BYTES) : key;
      return new Key(offset, hash, ByteBuffer.wrap(prefix));
    }

    @Override
    public long last() {
      return first;
    }
  }
}
