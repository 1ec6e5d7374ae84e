package io.millrace.server.api.data;

import io.millrace.network.request.Responder;
import io.millrace.runtime.Backoff;
import io.millrace.runtime.EventLoop;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiMessage;

/// Searches by time that wait for remote storage, without a thread (KIP-1075). They look again
/// after growing pauses: a busy partition would wake a watcher with each append.
record RemoteLookups(
    List<OffsetLookup> waiting,
    EventLoop loop,
    Executor workers,
    ApiMessage response,
    Responder out) {

  private static final Backoff BACKOFF = new Backoff(2, 100);

  /// A client that is gone is not searched for longer.
  private static final long LONGEST_WAIT_MS = 300_000;

  void begin(long timeoutMs) {
    pause(0, Math.min(timeoutMs, LONGEST_WAIT_MS));
  }

  private void pause(int retries, long leftMs) {
    long pauseMs = BACKOFF.delayMs(retries);
    loop.schedule(
        Math.min(pauseMs, leftMs) * 1_000_000L,
        () -> workers.execute(() -> look(retries, leftMs - pauseMs)));
  }

  private void look(int retries, long leftMs) {
    try {
      waiting.removeIf(OffsetLookup::attempt);
    } catch (RuntimeException e) {
      out.fail(e);
      return;
    }
    if (waiting.isEmpty() || leftMs <= 0) {
      out.respond(response);
    } else {
      pause(retries + 1, leftMs);
    }
  }
}
