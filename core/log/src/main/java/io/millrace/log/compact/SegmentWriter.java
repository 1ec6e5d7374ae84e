package io.millrace.log.compact;

import io.millrace.log.RemovalListener;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CompactionSource;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// Writes one new segment out of one or more old ones, and puts it in their place.
final class SegmentWriter {

  private static final int BUFFER_BYTES = 1 << 17;

  private final Segment segment;
  private final List<CompactionSource> sources;
  private final CompactionPass.Rewriter rewriter;
  private final int indexIntervalBytes;
  private final int cuts;
  private final ByteBuffer waiting = ByteBuffer.allocate(BUFFER_BYTES);

  /// @param segment empty, beside the log
  /// @param sources that it is made of, in order
  /// @param cuts of the log since its start, when the sources were planned
  SegmentWriter(
      Segment segment,
      List<CompactionSource> sources,
      CompactionPass.Rewriter rewriter,
      int indexIntervalBytes,
      int cuts) {
    this.segment = segment;
    this.sources = sources;
    this.rewriter = rewriter;
    this.indexIntervalBytes = indexIntervalBytes;
    this.cuts = cuts;
  }

  List<CompactionSource> sources() {
    return sources;
  }

  /// Writes what stays of a batch.
  ///
  /// @param last of the segment
  void write(BatchScanner batch, boolean last) throws IOException {
    ByteBuffer staying = rewriter.staying(batch, last);
    for (AbortedTransaction transaction : rewriter.takeAborted()) {
      segment.addAborted(transaction);
    }
    if (staying.remaining() > waiting.remaining()) {
      append();
    }
    if (staying.remaining() > waiting.remaining()) {
      segment.append(staying.slice(), 0, staying.remaining(), indexIntervalBytes);
    } else {
      waiting.put(staying.duplicate());
    }
  }

  private void append() throws IOException {
    int length = waiting.position();
    if (length > 0) {
      segment.append(waiting, 0, length, indexIntervalBytes);
    }
    waiting.clear();
  }

  /// Makes the segment durable and exchanges the old ones for it, unless nothing changed. Blocks.
  ///
  /// @return false where the log has changed meanwhile, and stays as it is
  boolean finish(OwnedLog target, CompactionHost host) throws IOException {
    boolean synced = false;
    try {
      append();
      if (!rewriter.takeChanged() && sources.size() == 1) {
        return true;
      }
      segment.seal();
      segment.file().writeBack();
      segment.sync();
      if (target.compute(log -> log.compactable().announceExchange(sources))
          instanceof RemovalListener listener) {
        listener.sync();
      }
      synced = true;
    } finally {
      if (!synced) {
        discard(target);
      }
    }
    List<Path> old =
        target.compute(log ->
            log.truncations() == cuts && !log.config().tier().enabled()
                ? log.compactable().exchange(sources, List.of(), segment)
                : null);
    if (old == null) {
      discard(target);
      return false;
    }
    host.removeLater(target.hosted().directory(), old, deleteDelayMs(target));
    return true;
  }

  static long deleteDelayMs(OwnedLog target) throws IOException {
    return Objects.requireNonNullElse(target.compute(log -> log.config().fileDeleteDelayMs()), 0L);
  }

  void discard(OwnedLog target) throws IOException {
    discard(target, segment);
  }

  /// Only the names go under the guard. The last close frees pages and blocks, which takes long,
  /// and appends would wait for it on their loops.
  static void discard(OwnedLog target, Segment unused) throws IOException {
    DiskFile held = unused.retainOpenFile();
    try {
      if (!target.guarded(log -> log.compactable().discard(unused))) {
        unused.closeFiles();
      }
    } finally {
      if (held != null) {
        held.release();
      }
    }
  }
}
