package io.millrace.toolkit.probe;

import io.millrace.toolkit.probe.Measurements.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Commits an offset for one group when asked, on a thread of its own.
final class CommitChecks implements AutoCloseable {
  private static final int MAX_WAITING = 100;

  private final BlockingQueue<Check> due = new ArrayBlockingQueue<>(MAX_WAITING);
  private final KafkaConsumer<String, String> consumer;
  private final RecordChecks records;
  private final Consumer<Exception> errors;
  private final Thread thread;
  private volatile boolean hasCommitted;

  CommitChecks(
      Map<String, Object> client, String group, RecordChecks records, Consumer<Exception> errors) {
    this.records = records;
    this.errors = errors;
    Map<String, Object> config = new HashMap<>(client);
    config.putAll(
        Map.of("group.id", group, "enable.auto.commit", false, "allow.auto.create.topics", false));
    consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    thread = Thread.ofPlatform().name("probe-commits").daemon().start(this::run);
  }

  /// A check that finds the queue full fails, as it would after waiting.
  void request(Check check) {
    due.offer(check);
  }

  boolean hasCommitted() {
    return hasCommitted;
  }

  private void run() {
    try {
      while (true) {
        List<Check> checks = new ArrayList<>(List.of(due.take()));
        due.drainTo(checks);
        commit(checks);
      }
    } catch (InterruptedException _) {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  private void commit(List<Check> checks) {
    try {
      consumer.commitSync(records.position());
      hasCommitted = true;
      checks.forEach(check -> check.succeed(System.nanoTime()));
    } catch (KafkaException e) {
      errors.accept(e); // After an interrupt, the flag stays set.
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
