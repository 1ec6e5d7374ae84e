package io.millrace.benchmark.failover;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FaultyDisk;
import io.millrace.benchmark.proc.OtherWork;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The longest write pause when a leader's only disk, with its metadata log, hangs or is full.
public final class DiskFailoverRow extends ClusterRow {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final boolean full;
  private final Map<BrokerUnderTest, Stage> stages = new HashMap<>();

  public DiskFailoverRow(boolean full) {
    this.full = full;
  }

  public String title() {
    return "as failover-broker, but the broker's disk %s; the longest write pause, up to %d s"
        .formatted(full ? "is suddenly full" : "hangs in write", LIMIT.toSeconds());
  }

  @Override
  protected BrokerCluster form(BrokerUnderTest make, String name) throws IOException {
    return new FaultyDisk(make).install(super.form(make, name));
  }

  @Override
  public void prepare(Trial trial) throws IOException {
    super.prepare(trial);
    stages.computeIfAbsent(trial.broker(), _ -> new Stage(cluster(trial))).open();
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    Stage stage = prepared(stages, trial);
    stage.makeWhole();
    OtherWork otherWork = OtherWork.since(stage.pids());
    double gapMs = stage.diskGapMs(new FaultyDisk(trial.broker()), full ? "full" : "write", LIMIT);
    double foreign = otherWork.share(stage.pids());
    stage.rest();
    return new Measurement(Map.of(Metric.GAP_MAX_MS, gapMs), foreign, stage.check());
  }

  @Override
  public void finish(Trial trial) throws IOException {
    if (stages.remove(trial.broker()) instanceof Stage stage) {
      stage.close();
    }
    super.finish(trial);
  }
}
