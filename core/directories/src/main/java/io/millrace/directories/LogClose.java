package io.millrace.directories;

import io.millrace.log.FlushTicket;
import io.millrace.runtime.Volume;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Closes one log in two steps, so that many logs can share a sync of their volume between them.
/// Used once, by one worker.
final class LogClose {

  private final LogEntry entry;
  private @Nullable FlushTicket last;
  private boolean closed;

  LogClose(LogEntry entry) {
    this.entry = entry;
  }

  /// Writes the last index entries and the producer snapshot. The log takes no more records.
  void begin() throws IOException {
    entry.maintain(() -> {
      entry.guarded(log -> {
        last = log.flusher().beginClose(false);
        entry.closing = true;
      });
      if (last != null) {
        last.write();
      }
    });
  }

  boolean needsSync() {
    return last != null;
  }

  boolean publishes() {
    return last != null && last.publishes();
  }

  /// Makes all durable, and closes the files. Blocks.
  ///
  /// @param synced a volume whose sync began after [#begin], and succeeded. It needs another one if
  ///   this [#publishes]
  void end(@Nullable Volume synced) throws IOException {
    closed = entry.closing && entry.maintain(() -> flushAndClose(synced));
    if (!closed && last != null) {
      last.skipSyncs();
    }
  }

  /// False after a failure, and where the log was deleted or its owner let nobody in.
  boolean isClosed() {
    return closed;
  }

  private void flushAndClose(@Nullable Volume synced) throws IOException {
    if (last != null) {
      if (synced != null && synced.holds(entry.hosted.log().dir())) {
        last.skipSyncs();
      }
      last.run();
    }
    entry.guarded(log -> log.endClose(last));
  }
}
