package io.millrace.cli.records;

import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// The members of a share group that one `consume` runs, each on its own thread. A member cannot
/// fetch while it has an unfinished record, so each parallel job needs its own.
///
/// A record that is acquired and not handled loses a delivery attempt, and Kafka's client has a
/// fixed limit per poll. So a member leaves when fewer records are wanted than it may get, and
/// another takes the rest one by one.
final class ShareWorkers {
  private static final int MAX_BATCH = 500;

  /// Bounds the part of `--max-messages` that may have to be taken one by one.
  private static final int MIN_BATCHES = 20;

  private static final int MIN_BATCH = 25;

  private final Console console;
  private final Map<String, Object> config;
  private final List<String> topics;
  private final Extent extent;
  private final ConsumeOutput out;
  private final JobHandler handler;
  private final JobTally tally;
  private final Deadline deadline = Deadline.current();
  private final Set<JobRunner> runners = new HashSet<>();
  private boolean stopped;

  /// @param config with the group id
  ShareWorkers(
      Console console,
      Map<String, Object> config,
      List<String> topics,
      Extent extent,
      ConsumeOutput out,
      JobHandler handler) {
    this.console = console;
    this.config = config;
    this.topics = topics;
    this.extent = extent;
    this.out = out;
    this.handler = handler;
    this.tally = new JobTally(extent.maxMessages == null ? Long.MAX_VALUE : extent.maxMessages);
    config.put("share.acknowledgement.mode", "explicit");
    config.put("share.acquire.mode", "record_limit");
    config.putIfAbsent("allow.auto.create.topics", "false");
    config.putIfAbsent("fetch.max.wait.ms", 200);
  }

  /// Returns the number of handled records. The first failure of a member stops the others.
  ///
  /// @param prefetch the records that a member takes at once for a command
  long run(int members, int prefetch) throws IOException {
    try (var threads =
        Executors.newThreadPerTaskExecutor(Thread.ofPlatform().name("member").daemon().factory())) {
      var ended = new ExecutorCompletionService<Boolean>(threads);
      for (int i = 0; i < members; i++) {
        var _ = ended.submit(() -> consume(batchSize(prefetch)) && consume(1));
      }
      try {
        for (int i = 0; i < members; i++) {
          ended.take().get();
        }
      } catch (InterruptedException e) {
        threads.shutdownNow();
        throw new InterruptException(e);
      } catch (ExecutionException e) {
        stop();
        if (e.getCause() instanceof RuntimeException failure) {
          throw failure;
        }
        throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
      }
    }
    return tally.taken();
  }

  /// The reader of a pipe may end at any record.
  private int batchSize(int prefetch) {
    if (handler instanceof JobHandler.Exec) {
      return Math.clamp(tally.left(), 1, prefetch);
    }
    long size = Math.min(tally.left() / MIN_BATCHES, MAX_BATCH);
    return out.isPipe() || size < MIN_BATCH ? 1 : (int) size;
  }

  /// Returns whether records remain that are too few for a batch.
  private boolean consume(int batchSize) throws IOException {
    Map<String, Object> own = new HashMap<>(config);
    own.putIfAbsent("max.poll.records", batchSize);
    try (var consumer =
            new KafkaShareConsumer<>(
                own, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        var jobs = new JobRunner(console, consumer, handler, deadline)) {
      register(jobs);
      consumer.subscribe(topics);
      new ShareConsumeRun(consumer, extent, out, tally, deadline).consume(jobs, batchSize);
    }
    return tally.left() > 0 && tally.left() < batchSize && !out.isBroken(0);
  }

  private synchronized void register(JobRunner jobs) {
    if (stopped) {
      throw new WakeupException();
    }
    runners.add(jobs);
  }

  /// Ends all jobs and polls with a [WakeupException]. Any thread.
  synchronized void stop() {
    stopped = true;
    runners.forEach(JobRunner::wakeUp);
  }
}
