package io.millrace.replication.repair;

import io.millrace.log.LogRead;
import io.millrace.log.tier.RemoteRead;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.FileSlice;
import io.millrace.runtime.Workers;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Reads batches of a partition from remote storage, for a repair.
///
/// @param then gets them on `loop`, with the error that a replica would answer with
record RemoteBatches(RemoteLog remote, EventLoop loop, Workers workers, Answer then) {

  private static final long PAUSE_NANOS = 100_000_000L;

  /// Other repairs wait meanwhile. A download that takes longer serves the next attempt.
  private static final int MOST_LOOKS = 30;

  @FunctionalInterface
  interface Answer {
    void accept(Errors error, @Nullable ByteBuffer batches);
  }

  void read(long offset, int maxBytes) {
    look(offset, maxBytes, 0);
  }

  private void look(long offset, int maxBytes, int looks) {
    long last = remote.lastOffset();
    RemoteRead read =
        last == RemoteLog.UNKNOWN
            ? RemoteRead.None.LOADING
            : remote.read(offset, last + 1, maxBytes, true, 0);
    if (read instanceof RemoteRead.Batches batches) {
      workers.execute(() -> load(batches.slice()));
    } else if (read == RemoteRead.None.EXHAUSTED) {
      then.accept(Errors.OFFSET_OUT_OF_RANGE, null);
    } else if (looks < MOST_LOOKS) {
      loop.schedule(PAUSE_NANOS, () -> look(offset, maxBytes, looks + 1));
    } else {
      then.accept(Errors.REQUEST_TIMED_OUT, null);
    }
  }

  private void load(FileSlice slice) {
    try {
      ByteBuffer bytes = new LogRead.Data(slice, false).load();
      loop.execute(() -> then.accept(Errors.NONE, bytes));
    } catch (IOException e) {
      loop.execute(() -> then.accept(Errors.KAFKA_STORAGE_ERROR, null));
    }
  }
}
