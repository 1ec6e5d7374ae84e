package io.millrace.benchmark.floor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Defers all writes until the event loop has read from its ready sockets. One periodic task
/// expires all fetches, so that no request sets a timer.
final class Turn {
  private static final int EXPIRY_INTERVAL_MS = 100;

  private final ScheduledExecutorService loop;
  private final List<FollowerConnection> peers;
  private final List<ClientConnection> clients = new ArrayList<>();
  private final ArrayDeque<ClientConnection> awake = new ArrayDeque<>();
  private final Runnable flush = this::flush;
  private boolean isFlushRequested;

  Turn(ScheduledExecutorService loop, List<FollowerConnection> peers) {
    this.loop = loop;
    this.peers = peers;
    var _ =
        loop.scheduleWithFixedDelay(
            this::expireFetches, EXPIRY_INTERVAL_MS, EXPIRY_INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  void add(ClientConnection client) {
    clients.add(client);
  }

  void remove(ClientConnection client) {
    clients.remove(client);
  }

  void wake(ClientConnection client) {
    if (!client.isAwake) {
      client.isAwake = true;
      awake.add(client);
      requestFlush();
    }
  }

  void requestFlush() {
    if (!isFlushRequested) {
      isFlushRequested = true;
      loop.execute(flush);
    }
  }

  private void flush() {
    isFlushRequested = false;
    peers.forEach(FollowerConnection::flush);
    while (awake.poll() instanceof ClientConnection client) {
      client.isAwake = false;
      client.respond();
    }
  }

  private void expireFetches() {
    long nowNanos = System.nanoTime();
    clients.forEach(client -> client.expireFetch(nowNanos));
  }
}
