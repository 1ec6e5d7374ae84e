package io.millrace.cli.records;

import io.millrace.cli.command.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.errors.InterruptException;

/// One call of `consume --share-group`. Polls until a limit is reached.
record ShareConsumeRun(ShareConsumer<byte[], byte[]> consumer, Extent extent, ConsumeOutput out) {
  private static final Duration POLL = Duration.ofMillis(200);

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
    long activeNs = System.nanoTime();
    double fetches = 0;
    while (handled < limit && !out.isBroken(0)) {
      List<ConsumerRecord<byte[], byte[]>> taken = new ArrayList<>();
      for (ConsumerRecord<byte[], byte[]> record : poll()) {
        if (handled < limit) {
          taken.add(record);
          handled++;
        }
      }
      double fetchesBefore = fetches;
      fetches = taken.isEmpty() ? completedFetches() : fetches + 1;
      if (fetches != fetchesBefore) {
        onProgress();
      }
      if (!taken.isEmpty()) {
        jobs.run(taken);
      }
      if (!taken.isEmpty() || fetches == 0) {
        activeNs = System.nanoTime();
      } else if (extent.idleSeconds != null
          && (System.nanoTime() - activeNs) / 1e9 > extent.idleSeconds) {
        break;
      }
    }
    return handled;
  }

  /// The deadline interrupts this thread. Closing would then log stack traces, and it must not wait
  /// for an unresponsive broker.
  private Iterable<ConsumerRecord<byte[], byte[]>> poll() {
    try {
      return consumer.poll(POLL);
    } catch (InterruptException e) {
      Thread.interrupted();
      consumer.close(POLL);
      throw e;
    }
  }

  /// A command without an end outlasts any outage.
  private void onProgress() {
    Deadline.current().renew();
    if (extent.maxMessages == null) {
      Deadline.current().lift();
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
