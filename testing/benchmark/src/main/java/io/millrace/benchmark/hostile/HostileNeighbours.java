package io.millrace.benchmark.hostile;

import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Neighbours;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// Hostile clients beside a good one.
public final class HostileNeighbours implements Neighbours {
  private static final double PER_SECOND = 1_000;

  private final HostileClients clients;

  private HostileNeighbours(HostileClients clients) {
    this.clients = clients;
  }

  public static HostileNeighbours at(Trial trial, Topic topic) throws IOException {
    return new HostileNeighbours(
        Hostility.against(
            topic.address().getPort(), trial.number(), PER_SECOND, List.of(topic.name())));
  }

  @Override
  public void count(Map<Metric, Double> values, double seconds) {
    values.put(Metric.REQUESTS_PER_SECOND, clients.outcomes().sent() / seconds);
  }

  @Override
  public String story() {
    return clients.outcomes().toString();
  }

  @Override
  public void close() {
    clients.close();
  }
}
