package com.example.commerce;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/// A long-running part of the shop. Each is safe to kill at any moment, so it handles every failure
/// by starting again with new connections.
interface Service {
  Duration POLL_TIMEOUT = Duration.ofSeconds(1);
  Duration RESTART_BACKOFF = Duration.ofSeconds(1);

  /// Runs until it fails.
  void run() throws Exception;

  default void start() {
    Thread.ofPlatform()
        .name(getClass().getSimpleName())
        .start(() -> {
          while (true) {
            try {
              run();
            } catch (Exception e) {
              LoggerFactory.getLogger(getClass()).warn("Restarting after a failure", e);
            }
            LockSupport.parkNanos(RESTART_BACKOFF.toNanos());
          }
        });
  }
}
