package io.millrace.toolkit.load.client;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.load.wire.PrebuiltBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.TopicDescription;

/// Clients on one loop that send or fetch a [PrebuiltBatch], to measure a broker's own costs. Each
/// step returns its counts as soon as nothing is in flight, and throws [CommandFailure] if it fails
/// or stalls.
public final class PrebuiltLoad implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long START_DELAY_NANOS = 1_000_000;

  /// Above this rate, a write for each batch would take a whole core.
  private static final double LINGER_RATE = 20_000;

  private static final long LINGER_NANOS = 250_000;

  private final LoadLoop loop;

  /// Starts to connect. The consumers read from offset 0, and share the partitions as [LoadShape]
  /// describes.
  public PrebuiltLoad(
      Map<String, Object> config,
      TopicDescription topic,
      LoadShape shape,
      ProducerMode mode,
      PrebuiltBatch batch)
      throws IOException {
    loop = new LoadLoop(config, shape, mode, batch, topic, 0, 1);
  }

  public void awaitConnections() {
    finish(() -> loop.unready() == 0);
  }

  /// A closed loop: each producer keeps `depth` requests in flight until either limit.
  public Tally produce(int depth, long batches, Duration time) {
    loop.execute(() ->
        loop.producers.startClosedLoop(
            Schedule.limited(Double.POSITIVE_INFINITY, batches, time), depth));
    return finish(this::isDelivered);
  }

  /// An open loop, in which the calling thread sends `rate` batches per second.
  public Tally produceAt(double rate, long batches) {
    loop.pace(
        new Schedule(LoadLoop.nowNanos() + START_DELAY_NANOS, rate, batches, 0, 1),
        rate > LINGER_RATE ? LINGER_NANOS : 0);
    return finish(this::isDelivered);
  }

  private boolean isDelivered() {
    return loop.producers.isDone() && loop.consumers.lag(loop.producers.endOffsets()) == 0;
  }

  /// A closed loop: the consumers read their partitions again and again, until either limit.
  ///
  /// @param maxRate requests per second
  public Tally replay(double maxRate, long requests, Duration time) {
    loop.execute(() -> loop.consumers.replay(Schedule.limited(maxRate, requests, time)));
    return finish(loop.consumers::hasReplayed);
  }

  /// Waits until the consumers have reached these offsets.
  public void awaitOffsets(long[] offsets) {
    finish(() -> loop.consumers.lag(offsets) == 0);
  }

  /// By partition, the offset behind the last acknowledged record.
  public long[] endOffsets() {
    return loop.call(() -> loop.producers.endOffsets().clone());
  }

  /// Runs a task on the clients' thread, for example to lower its priority.
  public void execute(Runnable task) {
    loop.execute(task);
  }

  private Tally finish(BooleanSupplier isDone) {
    var empty = new Tally();
    for (long before = 0; !loop.await(isDone, TIMEOUT); ) {
      long progress = loop.call(() -> loop.tally.acknowledged + loop.tally.fetchedBytes);
      if (progress == before) {
        throw CommandFailure.failed(
            "no progress for %d s %s".formatted(TIMEOUT.toSeconds(), loop.lastProblem()), "");
      }
      before = progress;
    }
    Tally tally = loop.swapTally(empty);
    if (tally.retries > 0) {
      throw CommandFailure.failed("a Produce request failed on " + loop.lastProblem(), "");
    }
    return tally;
  }

  @Override
  public void close() {
    loop.close();
  }
}
