package io.millrace.tiering.store.real;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A store's client, made by the first request. So a store that is down does not hold up the node's
/// start, and the next request tries again.
final class OnDemand<T extends AutoCloseable> {
  private static final Logger LOG = LoggerFactory.getLogger(OnDemand.class);
  private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(2);

  private final Callable<T> maker;
  private @Nullable T client;
  private boolean closed;

  OnDemand(Callable<T> maker) {
    this.maker = maker;
  }

  synchronized T get() throws Exception {
    if (closed) {
      throw new IOException("the store is closed");
    }
    if (client == null) {
      client = maker.call();
    }
    return client;
  }

  /// A client that hangs is left behind.
  void close() {
    try {
      Thread.ofPlatform().name("tier-close").daemon().start(this::closeClient).join(CLOSE_PATIENCE);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void closeClient() {
    closed = true;
    Utils.closeQuietly(client, "the client of remote storage", LOG);
  }
}
