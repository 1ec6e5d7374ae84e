package io.millrace.benchmark.row;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// A clean restart of a broker with one small topic: from the exec of the JVM to the first Metadata
/// answer that names a leader for every partition.
public final class StartRow implements Row {
  private static final long RECORDS_BYTES = 1 << 20;

  private final Map<BrokerUnderTest, Filled> filled = new HashMap<>();

  @Override
  public void prepare(Trial trial) throws IOException {
    trial.broker().ensureRunning();
    filled.put(
        trial.broker(), Filled.with(trial, trial.row(), ProduceRow.PARTITIONS, RECORDS_BYTES));
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    trial.broker().stop();
    Meter meter = Meter.startUnborn(trial.others());
    BrokerUnderTest.Start start = trial.broker().start();
    Usage usage = trial.stop(meter);

    Filled data = filled.get(trial.broker());
    if (data == null) {
      throw new LoadException("not prepared");
    }
    data.topic().awaitServing();
    return new Measurement(
        values(start, usage), usage.foreign(), ReadBack.check(data.topic(), data.acknowledged()));
  }

  static Map<Metric, Double> values(BrokerUnderTest.Start start, Usage usage) {
    return Map.of(
        Metric.SECONDS,
        start.seconds(),
        Metric.CPU_SECONDS,
        start.cpuSeconds(),
        Metric.RSS_MB,
        Trial.megabytesOfKb(usage.rssKb()));
  }

  @Override
  public void finish(Trial trial) throws IOException {
    Filled data = filled.remove(trial.broker());
    if (data != null) {
      trial.broker().ensureRunning();
      data.topic().delete();
    }
  }
}
