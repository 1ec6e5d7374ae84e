package io.millrace.benchmark.row;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.HdrHistogram.Histogram;

/// Four consumer groups of one Java consumer each, which read the same six partitions at once, from
/// the beginning. The groups have formed before the clock starts.
public final class GroupsRow implements LoadRow {
  private static final int GROUPS = 4;

  private final Map<BrokerUnderTest, Filled> filled = new ConcurrentHashMap<>();

  @Override
  public void prepare(Trial trial) throws IOException {
    filled.put(
        trial.broker(),
        Filled.with(trial, trial.row(), ProduceRow.PARTITIONS, trial.scale().bulkBytes() / 2));
  }

  @Override
  public Load open(Trial trial) {
    Filled source = filled.get(trial.broker());
    if (source == null) {
      throw new IllegalStateException("not prepared");
    }
    return new Readers(trial, source);
  }

  /// A request of its limits is one record for each group.
  private static final class Readers implements Load {
    private final List<GroupReader> readers = new ArrayList<>();
    private final long records;
    private long wanted;

    Readers(Trial trial, Filled source) {
      records = source.acknowledged().records();
      for (int i = 0; i < GROUPS; i++) {
        readers.add(new GroupReader(source.topic(), "bench-%d-%d".formatted(trial.number(), i)));
      }
    }

    @Override
    public void warm(double seconds) {
      readers.forEach(GroupReader::awaitIdle);
    }

    @Override
    public Limit limit() {
      return new Limit(records, Limit.none().time());
    }

    @Override
    public Outcome run(Limit part) {
      long began = System.nanoTime();
      // The last turn takes what the division has left over.
      boolean last = records - wanted < 2 * part.requests();
      wanted = last ? records : wanted + part.requests();
      readers.forEach(reader -> reader.readUpTo(wanted));
      readers.forEach(GroupReader::awaitIdle);
      return new Outcome(0, (System.nanoTime() - began) / 1e9, new Histogram(1));
    }

    @Override
    public Measurement finish(Outcome outcome, Usage usage) {
      long bytes = readers.stream().mapToLong(GroupReader::bytes).sum();
      long read = readers.stream().mapToLong(GroupReader::records).sum();
      if (read != GROUPS * records) {
        throw new LoadException("%d records read of %d".formatted(read, GROUPS * records));
      }
      Map<Metric, Double> values = Trial.costs(usage, 0, bytes);
      values.put(Metric.MEGABYTES_PER_SECOND, Trial.megabytes(bytes) / usage.seconds());
      values.put(Metric.SWITCHES_PER_SECOND, usage.switches() / usage.seconds());
      return new Measurement(
          values, usage.foreign(), "%,d records read by each group".formatted(records));
    }

    @Override
    public void close() {
      readers.forEach(GroupReader::close);
    }
  }

  @Override
  public void finish(Trial trial) throws IOException {
    Filled source = filled.remove(trial.broker());
    if (source != null) {
      source.topic().delete();
    }
  }
}
