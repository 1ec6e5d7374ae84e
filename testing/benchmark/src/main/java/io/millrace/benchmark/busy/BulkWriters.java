package io.millrace.benchmark.busy;

import io.millrace.benchmark.load.ClosedLoop;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.ProduceTraffic;
import io.millrace.benchmark.load.Traffic;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Neighbours;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Producers of batches of 64 KiB, which the disk has to take sooner or later.
public final class BulkWriters implements Neighbours {

  public static final int MEGABYTES_PER_SECOND = 100;
  public static final int FLOODING_CONNECTIONS = 6;

  private static final int FLOODING_DEPTH = 5;
  private static final Payload PAYLOAD = Payload.randomBatch(1024);
  private static final Limit ROUND = Limit.seconds(0.5);

  private final NeighbourThread writing = new NeighbourThread("writers");
  private final AtomicLong batches = new AtomicLong();

  private BulkWriters(Trial trial, List<Traffic> traffic, int depth) {
    writing.start(() -> write(trial, traffic, depth));
  }

  /// One connection with [#MEGABYTES_PER_SECOND].
  public static Neighbours paced(Trial trial, Topic topic) {
    Traffic produce = new ProduceTraffic(topic.id(), PAYLOAD, 0, new Ledger(topic.partitions()));
    return new BulkWriters(trial, List.of(new Pace(MEGABYTES_PER_SECOND).holding(produce)), 1);
  }

  /// Connections that write as fast as they are answered, and ignore throttle times. Returns when
  /// they have had time to fill the page cache.
  public static Neighbours flooding(Trial trial, Topic topic) {
    Ledger acknowledged = new Ledger(topic.partitions());
    List<Traffic> traffic = new ArrayList<>();
    for (int i = 0; i < FLOODING_CONNECTIONS; i++) {
      traffic.add(new ProduceTraffic(topic.id(), PAYLOAD, i, acknowledged));
    }
    BulkWriters writers = new BulkWriters(trial, traffic, FLOODING_DEPTH);
    long end = System.nanoTime() + (long) (2e9 * trial.scale().seconds());
    while (end - System.nanoTime() > 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
    writers.batches.set(0);
    return writers;
  }

  private void write(Trial trial, List<Traffic> traffic, int depth) {
    try (ClosedLoop loop =
        new ClosedLoop(trial.entrance(), traffic, depth, ProduceTraffic.RECEIVE_BYTES)) {
      while (writing.goOn()) {
        batches.addAndGet(loop.run(ROUND).requests());
      }
    }
  }

  @Override
  public void count(Map<Metric, Double> values, double seconds) {
    values.put(
        Metric.MEGABYTES_PER_SECOND,
        Trial.megabytes(batches.get() * PAYLOAD.valueBytes()) / seconds);
  }

  @Override
  public String story() {
    return "%,d large batches were acknowledged".formatted(batches.get());
  }

  @Override
  public void close() {
    writing.stop();
  }
}
