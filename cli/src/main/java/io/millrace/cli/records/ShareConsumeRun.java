package io.millrace.cli.records;

import io.millrace.toolkit.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/// One call of `consume --share-group`. Polls until a limit is reached.
///
/// Each poll of Kafka's client requests a fetch. If a record is just arriving, that fetch acquires
/// the next one, whose lock cannot be renewed until the first is finished. So one long poll waits
/// for each record, and another thread watches the progress and the output.
final class ShareConsumeRun {
  private static final long WATCH_INTERVAL_MS = 200;
  private static final Duration MAX_POLL = Duration.ofDays(1);
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(200);

  private final ShareConsumer<byte[], byte[]> consumer;
  private final Extent extent;
  private final ConsumeOutput out;
  private final Deadline deadline = Deadline.current();
  private volatile boolean polling;

  /// Null until the first fetch has completed.
  private volatile @Nullable Long idleSinceNs;

  /// On the watching thread.
  private double fetches;

  ShareConsumeRun(ShareConsumer<byte[], byte[]> consumer, Extent extent, ConsumeOutput out) {
    this.consumer = consumer;
    this.extent = extent;
    this.out = out;
  }

  /// Each record that is acquired and not printed loses a delivery attempt. So a command that may
  /// end at any record acquires them one by one.
  static Map<String, Object> configure(Map<String, Object> config, String group, boolean oneByOne) {
    config.put("group.id", group);
    config.put("share.acknowledgement.mode", "explicit");
    config.put("share.acquire.mode", "record_limit");
    config.putIfAbsent("max.poll.records", oneByOne ? 1 : 500);
    config.putIfAbsent("allow.auto.create.topics", "false");
    config.putIfAbsent("fetch.max.wait.ms", 200);
    return config;
  }

  /// Returns the number of handled records.
  long consume(JobRunner jobs) throws IOException {
    long limit = extent.maxMessages == null ? Long.MAX_VALUE : extent.maxMessages;
    long handled = 0;
    try (var watcher =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("watch").daemon().factory())) {
      var _ =
          watcher.scheduleWithFixedDelay(this::watch, 0, WATCH_INTERVAL_MS, TimeUnit.MILLISECONDS);
      while (handled < limit && !out.isBroken(0)) {
        List<ConsumerRecord<byte[], byte[]>> taken = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : poll()) {
          if (handled < limit) {
            taken.add(record);
            handled++;
          }
        }
        if (!taken.isEmpty()) {
          onProgress();
          jobs.run(taken);
          idleSinceNs = System.nanoTime();
        } else if (idleTimeLeft().isNegative()) {
          break;
        }
      }
    }
    return handled;
  }

  private Duration idleTimeLeft() {
    return extent.idleSeconds == null
        ? MAX_POLL
        : Duration.ofMillis((long) (extent.idleSeconds * 1e3))
            .minusNanos(idleSinceNs instanceof Long since ? System.nanoTime() - since : 0);
  }

  private void watch() {
    double before = fetches;
    fetches = completedFetches();
    if (fetches != before) {
      onProgress();
      if (before == 0) {
        idleSinceNs = System.nanoTime();
      }
    }
    if (polling && out.isBroken(0)) {
      polling = false;
      consumer.wakeup();
    }
  }

  /// The deadline interrupts this thread. Closing would then log stack traces, and it must not wait
  /// for an unresponsive broker.
  private Iterable<ConsumerRecord<byte[], byte[]>> poll() {
    polling = true;
    try {
      return consumer.poll(
          Duration.ofMillis(
              Math.clamp(idleTimeLeft().toMillis(), WATCH_INTERVAL_MS, MAX_POLL.toMillis())));
    } catch (WakeupException e) {
      if (!out.isBroken(0)) {
        throw e;
      }
      return List.of();
    } catch (InterruptException e) {
      Thread.interrupted();
      consumer.close(CLOSE_TIMEOUT);
      throw e;
    } finally {
      polling = false;
    }
  }

  /// A command without an end outlasts any outage.
  private void onProgress() {
    deadline.renew();
    if (extent.maxMessages == null) {
      deadline.lift();
    }
  }

  /// The consumer has no other way to show that it has an assignment and that leaders respond.
  private double completedFetches() {
    return consumer.metrics().entrySet().stream()
        .filter(it -> it.getKey().name().equals("fetch-total"))
        .mapToDouble(it -> ((Number) it.getValue().metricValue()).doubleValue())
        .sum();
  }
}
