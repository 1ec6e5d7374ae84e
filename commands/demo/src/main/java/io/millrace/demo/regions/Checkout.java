package io.millrace.demo.regions;

import io.millrace.admin.client.Futures;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/// Writes each order and its payment in one transaction, on its own thread.
final class Checkout implements AutoCloseable {
  private static final long INTERVAL_MS = 20;
  private static final long TIMEOUT_SECONDS = 120;

  private final Semaphore commits = new Semaphore(0);
  private final FutureTask<List<String>> task;
  private volatile boolean stopping;

  /// @param name unique; the transactional id, and the prefix of the order ids
  Checkout(String name, String bootstrap, List<String> topics) {
    task = new FutureTask<>(() -> write(name, bootstrap, topics));
    Thread.ofPlatform().name(name).daemon().start(task);
  }

  private List<String> write(String name, String bootstrap, List<String> topics)
      throws InterruptedException {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", bootstrap, "transactional.id", name, "enable.metrics.push", false);
    List<String> acknowledged = new ArrayList<>();
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      while (!stopping) {
        String order = name + "-" + acknowledged.size();
        producer.beginTransaction();
        topics.forEach(topic -> producer.send(new ProducerRecord<>(topic, order, order)));
        producer.commitTransaction();
        acknowledged.add(order);
        commits.release();
        Thread.sleep(INTERVAL_MS);
      }
    }
    return acknowledged;
  }

  /// Waits until this many further transactions are committed.
  void awaitCommits(int count) throws InterruptedException {
    commits.drainPermits();
    for (int second = 0; !commits.tryAcquire(count, 1, TimeUnit.SECONDS); second++) {
      if (task.state() == Future.State.FAILED) {
        throw Failures.of("checkout", task.exceptionNow());
      }
      if (second > TIMEOUT_SECONDS) {
        throw CommandFailure.failed("the checkout cannot commit transactions", "");
      }
    }
  }

  /// Completes the current transaction, and returns the ids of all acknowledged orders.
  List<String> finish() {
    stopping = true;
    return Futures.get(task);
  }

  @Override
  public void close() {
    task.cancel(true);
  }
}
