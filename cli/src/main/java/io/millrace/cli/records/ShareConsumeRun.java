package io.millrace.cli.records;

import io.millrace.cli.command.Console;
import io.millrace.cli.command.Deadline;
import io.millrace.cli.records.text.RecordPrinter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.errors.InterruptException;

/// One call of `consume --share-group`. A record is accepted only after it has been written, and
/// taken by the reader of a pipe.
record ShareConsumeRun(
    Console console, ShareConsumer<byte[], byte[]> consumer, Extent extent, ConsumeOutput out) {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int DEFAULT_LOCK_MS = 30_000;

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

  /// Returns the number of printed records.
  long print(RecordPrinter printer) throws IOException {
    long limit = extent.maxMessages == null ? Long.MAX_VALUE : extent.maxMessages;
    long printed = 0;
    long activeNs = System.nanoTime();
    double fetches = 0;
    while (printed < limit && !out.isBroken(0)) {
      List<ConsumerRecord<byte[], byte[]>> written = new ArrayList<>();
      for (ConsumerRecord<byte[], byte[]> record : poll()) {
        if (printed < limit) {
          printer.print(record);
          written.add(record);
          printed++;
        }
      }
      double fetchesBefore = fetches;
      fetches = written.isEmpty() ? completedFetches() : fetches + 1;
      if (fetches != fetchesBefore) {
        onProgress();
      }
      if (!written.isEmpty() && reachesReader()) {
        accept(written);
      }
      if (!written.isEmpty() || fetches == 0) {
        activeNs = System.nanoTime();
      } else if (extent.idleSeconds != null
          && (System.nanoTime() - activeNs) / 1e9 > extent.idleSeconds) {
        break;
      }
    }
    return printed;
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

  /// Waits for a slow reader for half of the lock duration. After that, an open pipe is enough.
  private boolean reachesReader() throws IOException {
    try (var _ = Deadline.current().pause()) {
      out.flush();
      int maxWaitMs = consumer.acquisitionLockTimeoutMs().orElse(DEFAULT_LOCK_MS) / 2;
      for (int ms = 0; ms < maxWaitMs && out.readBytes() < out.writtenBytes(); ms++) {
        if (out.isBroken(1) && out.readBytes() < out.writtenBytes()) {
          return false;
        }
      }
      return !console.out().checkError();
    }
  }

  private void accept(List<ConsumerRecord<byte[], byte[]>> records) {
    records.forEach(consumer::acknowledge);
    consumer
        .commitSync()
        .forEach((partition, failure) ->
            failure.ifPresent(e ->
                console.note(
                    "records of "
                        + partition.topicPartition()
                        + " may be delivered again: "
                        + e.getMessage())));
  }
}
