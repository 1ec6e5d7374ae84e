package io.millrace.benchmark.sizing;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.keyed.KeyedRow;
import io.millrace.benchmark.row.RowSpec;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Measures a [SizingLoad]. Consecutive rows share a cluster, whose warm-up takes far longer than a
/// measurement.
public final class SizingRow extends KeyedRow {
  private record Shared(BrokerCluster cluster, boolean tls) {}

  private final boolean tls;
  private final Map<BrokerUnderTest, Shared> shared;

  private SizingRow(SizingLoad sizing, Map<BrokerUnderTest, Shared> shared) {
    super(sizing.load);
    this.tls = sizing.load.tls();
    this.shared = shared;
  }

  /// These must be the last rows of a comparison, since their cluster runs until its end.
  public static Stream<RowSpec> all() {
    Map<BrokerUnderTest, Shared> shared = new ConcurrentHashMap<>();
    return Stream.of(SizingLoad.values())
        .sorted(Comparator.comparing(sizing -> sizing.load.tls()))
        .map(sizing ->
            RowSpec.row(sizing.rowName(), new SizingRow(sizing, shared))
                .titled(sizing.load.description()));
  }

  @Override
  protected BrokerCluster form(BrokerUnderTest broker, String name) throws IOException {
    if (shared.get(broker) instanceof Shared running) {
      if (running.tls == tls) {
        return running.cluster;
      }
      super.release(running.cluster, name);
    }
    BrokerCluster cluster = super.form(broker, name);
    shared.put(broker, new Shared(cluster, tls));
    return cluster;
  }

  @Override
  protected void release(BrokerCluster cluster, String name) throws IOException {
    cluster.requireSound();
    try (var topology = new Topology(cluster.clientSettings(), name)) {
      topology.deleteTopic();
    }
  }

  @Override
  public void afterAll() throws IOException {
    for (Shared running : shared.values()) {
      running.cluster.close();
    }
    shared.clear();
  }
}
