package io.millrace.benchmark.failover;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.SecuredLinks;
import io.millrace.benchmark.proc.OtherWork;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Deals one kind of blow to a cluster of three nodes, once a run. A run's gap is that of the
/// partition that suffered most; the table shows percentiles of the runs.
public final class FailoverRow extends ClusterRow {
  private final Blow blow;
  private final boolean secured;
  private final Map<BrokerUnderTest, Stage> stages = new HashMap<>();

  public FailoverRow(Blow blow, boolean secured) {
    this.blow = blow;
    this.secured = secured;
  }

  @Override
  protected BrokerCluster form(BrokerUnderTest make, String name) throws IOException {
    return secured ? SecuredLinks.cluster(make, name, NODES) : super.form(make, name);
  }

  @Override
  public void prepare(Trial trial) throws IOException {
    super.prepare(trial);
    Stage stage = new Stage(cluster(trial));
    stages.put(trial.broker(), stage);
    stage.open();
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    Stage stage = prepared(stages, trial);
    stage.makeWhole();
    OtherWork otherWork = OtherWork.since(stage.pids());
    List<AckBook.Gap> gaps = stage.suffer(blow);
    double foreign = otherWork.share(stage.pids());
    stage.rest();
    String checked = stage.check();
    AckBook.Gap longest =
        gaps.stream().max(Comparator.comparingLong(AckBook.Gap::ms)).orElseThrow();
    String byPartition =
        gaps.stream().map(gap -> Long.toString(gap.ms())).collect(Collectors.joining("/"));
    double worst = longest.ms();
    Map<Metric, Double> values =
        Map.of(
            Metric.GAP_P50_MS, worst,
            Metric.GAP_P99_MS, worst,
            Metric.GAP_MAX_MS, worst);
    return new Measurement(
        values,
        foreign,
        "gaps %s ms (%s), %s".formatted(byPartition, stage.around(longest), checked));
  }

  @Override
  public void finish(Trial trial) throws IOException {
    Stage stage = stages.remove(trial.broker());
    if (stage != null) {
      stage.close();
    }
    super.finish(trial);
  }
}
