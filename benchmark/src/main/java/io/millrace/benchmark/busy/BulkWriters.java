package io.millrace.benchmark.busy;

import io.millrace.benchmark.load.ClosedLoop;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.ProduceTraffic;
import io.millrace.benchmark.load.Traffic;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Neighbours;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// A producer of batches of 64 KiB at a fixed rate, which the disk has to take sooner or later.
public final class BulkWriters implements Neighbours {

  public static final int MEGABYTES_PER_SECOND = 100;

  private static final Payload PAYLOAD = Payload.randomBatch(1024);
  private static final Limit ROUND = Limit.seconds(0.5);

  private final CompletableFuture<Void> writing;
  private volatile long batches;
  private volatile boolean closed;

  public BulkWriters(Trial trial, Topic topic) {
    writing =
        CompletableFuture.runAsync(
            () -> write(trial, topic), Thread.ofPlatform().daemon().name("writers")::start);
  }

  private void write(Trial trial, Topic topic) {
    Traffic produce = new ProduceTraffic(topic.id(), PAYLOAD, 0, new Ledger(topic.partitions()));
    List<Traffic> paced = List.of(new Pace(MEGABYTES_PER_SECOND).holding(produce));
    try (ClosedLoop loop =
        new ClosedLoop(trial.entrance(), paced, 1, ProduceTraffic.RECEIVE_BYTES)) {
      for (long done = 0; !closed; batches = done) {
        done += loop.run(ROUND).requests();
      }
    }
  }

  @Override
  public void count(Map<Metric, Double> values, double seconds) {
    values.put(
        Metric.MEGABYTES_PER_SECOND, Trial.megabytes(batches * PAYLOAD.valueBytes()) / seconds);
  }

  @Override
  public String story() {
    return "%,d large batches were acknowledged".formatted(batches);
  }

  @Override
  public void close() {
    closed = true;
    try {
      writing.join();
    } catch (CompletionException e) {
      throw new LoadException("the bulk producer has failed", e.getCause());
    }
  }
}
