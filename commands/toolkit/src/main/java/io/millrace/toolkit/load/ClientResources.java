package io.millrace.toolkit.load;

import com.sun.management.UnixOperatingSystemMXBean;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.wire.Batches;
import java.lang.management.ManagementFactory;

/// Refuses a load for which this process has too few file descriptors or too little heap.
final class ClientResources {
  private static final int SPARE_DESCRIPTORS = 100;
  private static final long CONNECTION_BYTES = 2_000;

  /// Three buffers of 16 KiB, and the engine.
  private static final long TLS_CONNECTION_BYTES = 64_000;

  /// Mostly the records that wait for an overloaded cluster.
  private static final long BASE_BYTES = 96_000_000;

  private ClientResources() {}

  static void require(LoadShape shape, int brokers, boolean tls) {
    long connections = shape.connections(brokers);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      // Each thread also asks each broker for metadata.
      long others = (long) LoadRun.defaultThreads() * brokers + SPARE_DESCRIPTORS;
      long needed = connections + system.getOpenFileDescriptorCount() + others;
      if (needed > system.getMaxFileDescriptorCount()) {
        throw CommandFailure.usage(
            "%s need %d file descriptors, and the limit is %d"
                .formatted(
                    Counts.of(connections, "connection"),
                    needed,
                    system.getMaxFileDescriptorCount()),
            "raise it with ulimit -n, or use fewer producers");
      }
    }
    // Each producer has a counter and a reference per partition, and each reader a counter for it.
    long state = (2L * shape.partitions() + shape.subscriptions()) * shape.producers() * 4;
    long responses =
        shape.fetchConnections(brokers) * Math.max(Batches.FETCH_BYTES, shape.batch().maxBytes());
    long keys = 2L * Integer.BYTES * shape.batch().keys();
    long needed =
        BASE_BYTES
            + state
            + keys
            + responses
            + connections * (tls ? TLS_CONNECTION_BYTES : CONNECTION_BYTES);
    if (needed > Runtime.getRuntime().maxMemory()) {
      throw CommandFailure.usage(
          "these clients need a heap of %d MB, and it has %d MB"
              .formatted(needed >> 20, Runtime.getRuntime().maxMemory() >> 20),
          "set MILLRACE_OPTS=-Xmx%dm, or use fewer clients".formatted(2 * needed >> 20));
    }
  }
}
