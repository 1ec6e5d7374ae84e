package io.millrace.log;

import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// What a read found.
public sealed interface LogRead {

  /// Calls the method of `cases` that is for this kind of result, as
  /// [io.millrace.log.append.AppendOutcome#match] does.
  <C, R> R match(Cases<C, R> cases, C context);

  /// What each kind of result means to somebody who reads.
  ///
  /// @param <C> what the methods need to know, or fill
  /// @param <R> what the read comes to
  interface Cases<C, R> {
    R onData(Data read, C context);

    R onEmpty(Empty read, C context);

    R onRefused(Refused read, C context);

    R onFailed(Failed read, C context);
  }

  /// Whole batches of one segment, except that the last may be cut short (clients know) and that
  /// the first may begin before the offset that was asked for.
  ///
  /// @param slice carries a reference to the file; whoever holds the read last gives it back
  /// @param more whether the reader may have what lies behind the slice, too, when it asks for that
  record Data(FileSlice slice, boolean more) implements LogRead {

    /// Reads the slice into memory and gives its reference back. Blocks on the disk.
    public ByteBuffer load() throws IOException {
      try {
        ByteBuffer bytes = ByteBuffer.allocate(slice.length());
        while (bytes.hasRemaining()
            && slice.file().read(bytes, slice.position() + bytes.position()) > 0) {}
        return bytes.flip();
      } finally {
        slice.release();
      }
    }

    /// [#load] as Kafka's record class, for hosted libraries.
    public MemoryRecords loadRecords() throws IOException {
      return MemoryRecords.readableRecords(load());
    }

    @Override
    public <C, R> R match(Cases<C, R> cases, C context) {
      return cases.onData(this, context);
    }
  }

  /// Nothing to read: the offset is the end, or the upper bound was reached.
  ///
  /// @param more whether there is a batch, and only the room for it is missing
  record Empty(boolean more) implements LogRead {

    @Override
    public <C, R> R match(Cases<C, R> cases, C context) {
      return cases.onEmpty(this, context);
    }
  }

  /// @param error OFFSET_OUT_OF_RANGE, OFFSET_MOVED_TO_TIERED_STORAGE below the local start, or
  ///   CORRUPT_MESSAGE for a range known to be damaged
  record Refused(Errors error, String message) implements LogRead {

    @Override
    public <C, R> R match(Cases<C, R> cases, C context) {
      return cases.onRefused(this, context);
    }
  }

  /// The disk failed; the log directory must be taken offline.
  record Failed(IOException cause) implements LogRead {

    @Override
    public <C, R> R match(Cases<C, R> cases, C context) {
      return cases.onFailed(this, context);
    }
  }

  /// There is nothing yet.
  LogRead EMPTY = new Empty(false);

  /// The first batch does not fit.
  LogRead FULL = new Empty(true);
}
