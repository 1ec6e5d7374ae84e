package io.millrace.benchmark.row;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.load.ClosedLoop;
import io.millrace.benchmark.load.FetchTraffic;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Reads what lies in the page cache, round and round: six connections, a partition each, answers
/// of one MiB.
public final class FetchRow implements LoadRow {

  private final Map<BrokerUnderTest, Filled> filled = new ConcurrentHashMap<>();

  @Override
  public void prepare(Trial trial) throws IOException {
    filled.put(
        trial.broker(),
        Filled.with(trial, trial.row(), ProduceRow.PARTITIONS, trial.scale().bulkBytes()));
  }

  @Override
  public Load open(Trial trial) throws IOException {
    Filled source = filled.get(trial.broker());
    if (source == null) {
      throw new IllegalStateException("not prepared");
    }
    return new Readers(trial, source);
  }

  private static final class Readers implements Load {
    private final Ledger read = new Ledger(ProduceRow.PARTITIONS);
    private final List<FetchTraffic> traffic;
    private final ClosedLoop loop;
    private final Limit limit;
    private long warmingBytes;

    Readers(Trial trial, Filled source) {
      traffic = source.readers(read);
      loop = new ClosedLoop(trial.entrance(), traffic, 1, FetchTraffic.RECEIVE_BYTES);
      limit = Limit.seconds(trial.scale().fetchSeconds());
    }

    @Override
    public Limit limit() {
      return limit;
    }

    @Override
    public Outcome run(Limit part) {
      return loop.run(part);
    }

    @Override
    public void warm(double seconds) {
      Load.super.warm(seconds);
      warmingBytes = bytes(traffic);
    }

    @Override
    public Measurement finish(Outcome outcome, Usage usage) {
      return measurement(outcome, usage, bytes(traffic) - warmingBytes, read);
    }

    @Override
    public void close() {
      loop.close();
    }
  }

  private static Measurement measurement(Outcome outcome, Usage usage, long bytes, Ledger read) {
    Map<Metric, Double> values = Trial.costs(usage, outcome.requests(), bytes);
    values.put(Metric.MEGABYTES_PER_SECOND, Trial.megabytes(bytes) / outcome.seconds());
    values.put(Metric.REQUESTS_PER_SECOND, outcome.requests() / outcome.seconds());
    values.put(Metric.P50_MS, outcome.millis(50));
    values.put(Metric.P99_MS, outcome.millis(99));
    return new Measurement(
        values,
        usage.foreign(),
        "%,d records read, offsets without a gap".formatted(read.records()));
  }

  @Override
  public void finish(Trial trial) throws IOException {
    @Nullable Filled source = filled.remove(trial.broker());
    if (source != null) {
      source.topic().delete();
    }
  }

  private static long bytes(List<FetchTraffic> traffic) {
    return traffic.stream().mapToLong(FetchTraffic::bytes).sum();
  }
}
