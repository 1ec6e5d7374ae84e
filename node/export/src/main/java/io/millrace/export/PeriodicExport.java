package io.millrace.export;

import io.millrace.export.figures.Interval;
import io.millrace.export.figures.MetricSnapshot;
import io.millrace.runtime.metrics.MetricSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exports a node's metrics to one destination, on a thread of its own.
///
/// Only one export runs at a time. A receiver that needs longer than the interval therefore gets
/// complete exports less often, and delays no other destination.
final class PeriodicExport implements Runnable {

  private static final Logger LOG = LoggerFactory.getLogger(PeriodicExport.class);

  /// The families that destinations read.
  private static final Predicate<String> EXPORTED =
      Pattern.compile(
              String.join(
                  "|",
                  "kafka_server_brokertopicmetrics_(messagesin|bytesin|bytesout)_total",
                  "kafka_server_replicamanager_.*",
                  "kafka_network_requestmetrics_(requests_total|errors_total|totaltimems)",
                  "kafka_network_requestchannel_requestqueuesize",
                  "kafka_controller_.*",
                  "kafka_log_log_log(start|end)offset",
                  "kafka_consumergroup_(current_offset|lag|members)",
                  "kafka_consumer_lag_millis",
                  "millrace_follower_max_lag",
                  "process_cpu_seconds_total",
                  "jvm_memory_used_bytes"))
          .asMatchPredicate();

  private final Destination destination;
  private final Supplier<CompletableFuture<MetricSource>> metrics;
  private final Supplier<MetadataImage> image;
  private final long intervalMs;
  private @Nullable MetricSnapshot previous;

  PeriodicExport(
      Destination destination,
      Supplier<CompletableFuture<MetricSource>> metrics,
      Supplier<MetadataImage> image,
      long intervalMs) {
    this.destination = destination;
    this.metrics = metrics;
    this.image = image;
    this.intervalMs = intervalMs;
  }

  /// Runs until the thread is interrupted.
  @Override
  public void run() {
    try {
      while (true) {
        long startNanos = System.nanoTime();
        exportOnce();
        long tookMs = (System.nanoTime() - startNanos) / 1_000_000;
        Thread.sleep(intervalMs - tookMs % intervalMs);
      }
    } catch (InterruptedException _) {
      // The node is stopping.
    }
  }

  /// The first call only records the counters that rates start from.
  void exportOnce() throws InterruptedException {
    try {
      MetricSource source = metrics.get().get();
      MetricSnapshot now = MetricSnapshot.of(System.currentTimeMillis(), source, EXPORTED);
      if (previous != null) {
        destination.export(new Interval(previous, now), image.get());
      }
      previous = now.counters();
    } catch (ExecutionException | RuntimeException | OutOfMemoryError e) {
      LOG.error("A metrics export failed", e);
    }
  }
}
