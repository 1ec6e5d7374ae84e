package io.millrace.server.api.data;

import io.millrace.log.append.BatchOpening;
import io.millrace.network.request.connection.Pause;
import io.millrace.network.request.connection.WireConnection;
import io.millrace.runtime.Workers;
import java.nio.ByteBuffer;

/// Has workers open what a loop must not. The request waits in the connection's buffer meanwhile,
/// and goes on with the partition where it stopped.
final class ProduceOpenings {

  private final Workers workers;

  ProduceOpenings(Workers workers) {
    this.workers = workers;
  }

  /// Holds the request until the batch is opened.
  ///
  /// @param response what became of the partitions before
  void begin(
      WireConnection connection,
      ProduceProgress progress,
      PendingProduce response,
      BatchOpening opening,
      ByteBuffer bytes,
      int at,
      int length) {
    // The connection may close, and its buffer go, while a worker reads.
    ByteBuffer batch = ByteBuffer.allocate(length).put(0, bytes, at, length);
    progress.awaitOpening(response);
    connection.pauses().hold(Pause.DECOMPRESSION);
    Runnable open =
        () -> {
          try {
            opening.run(batch);
          } finally {
            connection
                .context()
                .mailbox()
                .post(() -> {
                  progress.opened(opening);
                  connection.pauses().release(Pause.DECOMPRESSION);
                });
          }
        };
    workers.execute(connection.counted(open));
  }
}
