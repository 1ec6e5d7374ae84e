package io.millrace.cli.records;

import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;

/// Runs a [JobHandler] on another thread, renews the locks of its records meanwhile, and then
/// accepts or releases them.
final class JobRunner implements AutoCloseable {
  private static final int DEFAULT_LOCK_MS = 30_000;
  private static final Duration POLL = Duration.ofSeconds(1);

  private final Console console;
  private final ShareConsumer<byte[], byte[]> consumer;
  private final JobHandler handler;
  private final Deadline deadline;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("job").daemon().factory());
  private volatile Future<List<ConsumerRecord<byte[], byte[]>>> job =
      CompletableFuture.completedFuture(List.of());

  JobRunner(
      Console console,
      ShareConsumer<byte[], byte[]> consumer,
      JobHandler handler,
      Deadline deadline) {
    this.console = console;
    this.consumer = consumer;
    this.handler = handler;
    this.deadline = deadline;
  }

  /// @param records of the last poll
  void run(List<ConsumerRecord<byte[], byte[]>> records) throws IOException {
    job = thread.submit(() -> handler.handle(records));
    List<ConsumerRecord<byte[], byte[]>> locked = records;
    try (var _ = deadline.pause()) {
      while (!awaitJob()) {
        locked = renew(locked);
      }
    }
    var finished = new HashSet<>(job.resultNow());
    acknowledge(
        locked, it -> finished.contains(it) ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
  }

  /// Returns false after half of the lock duration.
  private boolean awaitJob() throws IOException {
    try {
      job.get(
          consumer.acquisitionLockTimeoutMs().orElse(DEFAULT_LOCK_MS) / 2, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException _) {
      return false;
    } catch (CancellationException _) {
      throw new WakeupException();
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IOException(e.getCause());
    }
  }

  /// Returns the records that are still locked. A poll returns those again, and no others.
  private List<ConsumerRecord<byte[], byte[]>> renew(List<ConsumerRecord<byte[], byte[]>> locked) {
    List<ConsumerRecord<byte[], byte[]>> renewed = new ArrayList<>();
    if (acknowledge(locked, _ -> AcknowledgeType.RENEW)) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        if (locked.contains(record)) {
          renewed.add(record);
        } else {
          consumer.acknowledge(record, AcknowledgeType.RELEASE);
        }
      }
    }
    return renewed;
  }

  /// Returns whether any partition has succeeded.
  private boolean acknowledge(
      List<ConsumerRecord<byte[], byte[]>> records,
      Function<ConsumerRecord<byte[], byte[]>, AcknowledgeType> type) {
    records.forEach(record -> consumer.acknowledge(record, type.apply(record)));
    var failures = consumer.commitSync();
    failures.forEach((partition, failure) ->
        failure.ifPresent(e ->
            console.note(
                "records of "
                    + partition.topicPartition()
                    + " may be delivered again: "
                    + e.getMessage())));
    return !records.isEmpty() && failures.containsValue(Optional.empty());
  }

  /// Ends the current job or poll with a [WakeupException]. Any thread.
  void wakeUp() {
    if (!job.cancel(true)) {
      consumer.wakeup();
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
