package io.millrace.benchmark.busy;

import io.millrace.benchmark.load.ClosedLoop;
import io.millrace.benchmark.load.FetchTraffic;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Traffic;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Filled;
import io.millrace.benchmark.row.Neighbours;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import io.millrace.runtime.real.kernel.LibC;
import io.millrace.runtime.real.kernel.TimeSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Connections that read a topic from its start, round and round, in answers of one MiB.
public final class BulkReaders implements Neighbours {
  private static final int CONNECTIONS = 6;

  /// The part of a bulk row's bytes that the topic has.
  private static final int PART = 4;

  /// Of paced readers. Both brokers do the same work then, and cores and disk have room left.
  public static final int PACED_MEGABYTES_PER_SECOND = 300;

  private static final double UNPACED = Double.POSITIVE_INFINITY;

  private final List<FetchTraffic> traffic = new ArrayList<>();
  private final long beginNanos = System.nanoTime();
  private final NeighbourThread reading = new NeighbourThread("readers");
  private volatile double megabytesPerSecond;

  private BulkReaders(Trial trial, Filled source, int connections, boolean drops, double rate) {
    do {
      traffic.addAll(source.readers(new Ledger(source.topic().partitions())));
    } while (traffic.size() < connections);
    reading.start(() -> read(trial, source.topic(), drops, new Pace(rate)));
  }

  /// Six connections, which find everything in the page cache.
  public static Neighbours hot(Trial trial, Topic topic) throws IOException {
    return new BulkReaders(trial, fill(trial, topic, PART), CONNECTIONS, false, UNPACED);
  }

  /// A connection a partition. The topic is dropped from the page cache before each round.
  public static Neighbours cold(Trial trial, Topic topic) throws IOException {
    return new BulkReaders(trial, fill(trial, topic, PART), 1, true, UNPACED);
  }

  /// A connection a partition. The topic is dropped from the page cache once, and lasts the run.
  public static Neighbours coldAndPaced(Trial trial, Topic topic) throws IOException {
    Filled source = fill(trial, topic, 1);
    trial.broker().dropFromPageCache(topic.name());
    return scanning(trial, source, true);
  }

  /// A connection a partition, for a topic that is filled already.
  public static Neighbours scanning(Trial trial, Filled source, boolean paced) {
    return new BulkReaders(trial, source, 1, false, paced ? PACED_MEGABYTES_PER_SECOND : UNPACED);
  }

  private static Filled fill(Trial trial, Topic topic, int part) throws IOException {
    Filled source = Filled.with(trial, topic, trial.scale().bulkBytes() / part);
    trial.broker().settle();
    return source;
  }

  private void read(Trial trial, Topic topic, boolean drops, Pace pace) {
    // Readers have machines of their own. Here the clients that are measured would wait for them.
    LibC.link();
    TimeSlice.yielding().maybeAsk();
    Limit round = new Limit((trial.scale().bulkBytes() / PART) >> 20, Duration.ofSeconds(1));
    List<Traffic> paced = traffic.stream().map(pace::holding).toList();
    try (ClosedLoop loop = new ClosedLoop(trial.entrance(), paced, 1, FetchTraffic.RECEIVE_BYTES)) {
      while (reading.goOn()) {
        if (drops) {
          trial.broker().dropFromPageCache(topic.name());
        }
        loop.run(round);
        megabytesPerSecond =
            1e3
                * traffic.stream().mapToLong(FetchTraffic::bytes).sum()
                / (System.nanoTime() - beginNanos);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void count(Map<Metric, Double> values, double seconds) {
    values.put(Metric.FETCHED_MEGABYTES_PER_SECOND, megabytesPerSecond);
  }

  @Override
  public String story() {
    return "%d readers got offsets without a gap".formatted(traffic.size());
  }

  @Override
  public void close() {
    reading.stop();
  }
}
