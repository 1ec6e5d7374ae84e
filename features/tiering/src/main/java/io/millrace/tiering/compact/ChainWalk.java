package io.millrace.tiering.compact;

import io.millrace.log.format.BatchScanner;
import io.millrace.log.tier.RemoteRead;
import io.millrace.runtime.FileSlice;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.read.Chain;
import io.millrace.tiering.read.ChainReader;
import io.millrace.tiering.read.RemoteCache;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/// Visits the batches of a range of remote offsets, a piece in each step on the lane of files.
final class ChainWalk {

  /// What is done with each batch.
  @FunctionalInterface
  interface Visitor {
    /// @return whether the walk goes on
    boolean visit(BatchScanner batch) throws IOException;
  }

  /// What all walks of a pass share.
  ///
  /// @param wanted whether anybody still waits for the pass
  record Source(TierHost host, Chain chain, RemoteCache cache, BooleanSupplier wanted) {}

  private final Source source;
  private final ChainReader reader;
  private final long endOffset;
  private final Visitor visitor;
  private final Completion<Done> then;
  private long offset;
  private boolean awaitsCache;

  ChainWalk(Source source, long offset, long endOffset, Visitor visitor, Completion<Done> then) {
    this.source = source;
    this.reader =
        new ChainReader(
            source.chain, source.cache, () -> source.host.files().execute(this::onWake));
    this.offset = offset;
    this.endOffset = endOffset;
    this.visitor = visitor;
    this.then = then;
  }

  void begin() {
    source.host.files().execute(this::step);
  }

  /// The cache also wakes a reader that it has refused. That walk has ended, and must not end
  /// twice.
  private void onWake() {
    if (awaitsCache) {
      awaitsCache = false;
      step();
    }
  }

  private void step() {
    if (!source.wanted.getAsBoolean()) {
      then.onFailed(new IOException("the broker no longer leads"));
      return;
    }
    switch (reader.read(offset, endOffset, Integer.MAX_VALUE, true, 0)) {
      case RemoteRead.Batches batches -> visit(batches);
      case RemoteRead.None.LOADING -> awaitsCache = true;
      case RemoteRead.None.EXHAUSTED -> then.onDone(Done.DONE);
      case RemoteRead.None.UNAVAILABLE, RemoteRead.None.FULL ->
          then.onFailed(new IOException("remote storage does not serve offset " + offset));
    }
  }

  private void visit(RemoteRead.Batches read) {
    FileSlice slice = read.slice();
    try {
      BatchScanner batches =
          BatchScanner.verifying(slice.file(), slice.position(), slice.position() + slice.length());
      while (batches.nextIntact()) {
        if (!visitor.visit(batches)) {
          then.onDone(Done.DONE);
          return;
        }
      }
      offset = read.endOffset();
      double bytesPerSecond = source.host.settings().compaction().bytesPerSecond();
      source.host.files().after((long) (1e3 * slice.length() / bytesPerSecond), this::step);
    } catch (IOException e) {
      then.onFailed(e);
    } finally {
      slice.release();
    }
  }
}
