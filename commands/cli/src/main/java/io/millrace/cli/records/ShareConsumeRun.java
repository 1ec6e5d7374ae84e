package io.millrace.cli.records;

import io.millrace.toolkit.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/// One member of `consume --share-group`. Polls until a limit is reached.
///
/// Each poll of Kafka's client requests a fetch. If a record is just arriving, that fetch acquires
/// the next one, whose lock cannot be renewed until the first is finished. So polls are long, and
/// another thread watches the progress and the output.
///
/// Kafka and earlier releases may answer with nothing but gaps: offsets that are compacted, aborted
/// or markers. The client acknowledges those, and then waits for the end of the poll. Gaps count as
/// progress, and make the next polls short.
final class ShareConsumeRun {
  private static final long WATCH_INTERVAL_MS = 200;
  private static final Duration MAX_POLL = Duration.ofSeconds(5);
  private static final Duration GAP_POLL = Duration.ofMillis(20);
  private static final long GAP_POLLING_NS = TimeUnit.SECONDS.toNanos(2);
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(200);
  private static final String ACKNOWLEDGEMENTS = "acknowledgements-send-total";

  private final ShareConsumer<byte[], byte[]> consumer;
  private final Extent extent;
  private final ConsumeOutput out;
  private final JobTally tally;
  private final Deadline deadline;
  private volatile boolean polling;

  /// Null until the first fetch has completed.
  private volatile @Nullable Long idleSinceNs;

  /// The number of acknowledgements that had been sent after the last record or gap.
  private double acknowledgements;

  /// Null unless gaps and records have alternated without a pause since the last gap.
  private @Nullable Long gapPollingSinceNs;

  /// On the watching thread.
  private double fetches;

  ShareConsumeRun(
      ShareConsumer<byte[], byte[]> consumer,
      Extent extent,
      ConsumeOutput out,
      JobTally tally,
      Deadline deadline) {
    this.consumer = consumer;
    this.extent = extent;
    this.out = out;
    this.tally = tally;
    this.deadline = deadline;
  }

  /// Ends when fewer than `batchSize` records are wanted, or the output or the idle time ends.
  void consume(JobRunner jobs, int batchSize) throws IOException {
    try (var watcher =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("watch").daemon().factory())) {
      var _ =
          watcher.scheduleWithFixedDelay(this::watch, 0, WATCH_INTERVAL_MS, TimeUnit.MILLISECONDS);
      while (tally.left() >= batchSize && !out.isBroken(0)) {
        List<ConsumerRecord<byte[], byte[]>> polled = new ArrayList<>();
        poll().forEach(polled::add);
        int taken = tally.take(polled.size());
        if (taken > 0) {
          onProgress();
          jobs.run(polled.subList(0, taken));
          tally.finish();
          onHandled(gapPollingSinceNs != null);
        } else if (metric(ACKNOWLEDGEMENTS) > acknowledgements) {
          onHandled(true);
        } else if (idleTimeLeft().isNegative()) {
          break;
        }
      }
    }
  }

  private void onHandled(boolean amongGaps) {
    acknowledgements = metric(ACKNOWLEDGEMENTS);
    idleSinceNs = System.nanoTime();
    gapPollingSinceNs = amongGaps ? idleSinceNs : null;
  }

  private Duration pollTimeout() {
    if (gapPollingSinceNs != null && System.nanoTime() - gapPollingSinceNs < GAP_POLLING_NS) {
      return GAP_POLL;
    }
    gapPollingSinceNs = null;
    return Duration.ofMillis(
        Math.clamp(idleTimeLeft().toMillis(), WATCH_INTERVAL_MS, MAX_POLL.toMillis()));
  }

  private Duration idleTimeLeft() {
    return extent.idleSeconds == null
        ? MAX_POLL
        : Duration.ofMillis((long) (extent.idleSeconds * 1e3))
            .minusNanos(
                idleSinceNs instanceof Long since
                    ? Math.min(System.nanoTime() - since, tally.idleNs())
                    : 0);
  }

  private void watch() {
    double before = fetches;
    fetches = metric("fetch-total");
    if (fetches != before) {
      onProgress();
      if (before == 0) {
        idleSinceNs = System.nanoTime();
      }
    }
    if (isOver() && polling) {
      polling = false;
      consumer.wakeup();
    }
  }

  private boolean isOver() {
    return tally.left() == 0 || out.isBroken(0);
  }

  /// The deadline interrupts this thread. Closing would then log stack traces, and it must not wait
  /// for an unresponsive broker.
  private Iterable<ConsumerRecord<byte[], byte[]>> poll() {
    polling = true;
    try {
      return consumer.poll(pollTimeout());
    } catch (WakeupException e) {
      if (!isOver()) {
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

  /// The consumer has no other way to show that leaders respond, or that it has skipped gaps.
  private double metric(String name) {
    return consumer.metrics().entrySet().stream()
        .filter(it -> it.getKey().name().equals(name))
        .mapToDouble(it -> ((Number) it.getValue().metricValue()).doubleValue())
        .sum();
  }
}
