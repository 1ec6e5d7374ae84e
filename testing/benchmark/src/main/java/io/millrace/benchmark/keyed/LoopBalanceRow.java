package io.millrace.benchmark.keyed;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalDouble;

/// Measures how evenly the production load spreads over the event loops of a large machine. A
/// connection belongs to one loop, so the load comes from as many clients as there are cores.
public final class LoopBalanceRow extends KeyedRow {
  private static final int CORES = 16;
  private static final int LOOPS = CORES - 1;

  public LoopBalanceRow() {
    super(KeyedLoad.PRODUCTION.withClients(CORES));
  }

  @Override
  public String title() {
    return super.title() + " of %1$d members; %1$d apparent cores".formatted(CORES);
  }

  @Override
  protected BrokerCluster form(BrokerUnderTest broker, String name) throws IOException {
    BrokerCluster cluster = super.form(broker, name);
    cluster.setApparentCores(CORES);
    return cluster;
  }

  @Override
  Map<Metric, Double> additionalValues(Usage usage) {
    OptionalDouble ratio = usage.threads().busiestLoopToMean(LOOPS);
    return ratio.isPresent() ? Map.of(Metric.BUSIEST_LOOP, ratio.getAsDouble()) : Map.of();
  }
}
