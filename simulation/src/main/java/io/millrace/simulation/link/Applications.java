package io.millrace.simulation.link;

import io.millrace.simulation.audit.link.LinkLedger;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.link.Application;
import io.millrace.simulation.client.link.Copier;
import io.millrace.simulation.client.link.IdempotentWriter;
import io.millrace.simulation.client.link.PlainConsumer;
import io.millrace.simulation.client.link.TransactionWriter;
import io.millrace.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;

/// The clients that use one cluster while it is the primary.
public final class Applications {

  private final LinkedClusters clusters;
  private final Application.Context context;
  private final List<Application> producers = new ArrayList<>();
  private final List<Application> consumers = new ArrayList<>();

  public Applications(LinkedClusters clusters, Site site, LinkLedger ledger, int generation) {
    this.clusters = clusters;
    this.context =
        new Application.Context(
            clusters.world.node(SimulatedCluster.CLIENTS),
            site.cluster.bootstrap(),
            ledger,
            generation);
  }

  /// Producers may start before the cluster accepts writes.
  public void startProducers() {
    producers.add(new IdempotentWriter(context));
    producers.add(new TransactionWriter("new-client", ClientSoftware.NEWEST, context));
    producers.add(new TransactionWriter("old-client", ClientSoftware.OLDER, context));
    producers.forEach(Application::start);
  }

  public void startConsumers() {
    consumers.add(
        new Copier(
            clusters.world.seed() % 3 == 0 ? ClientSoftware.OLDER : ClientSoftware.NEWEST,
            context));
    consumers.add(new PlainConsumer(context));
    consumers.forEach(Application::start);
  }

  public void awaitWrites() {
    for (Application producer : producers) {
      clusters.await(
          "a write of " + producer,
          () -> context.ledger().hasAcknowledged(producer.name, context.generation()));
    }
  }

  /// Stops the producers, and lets the consumers read to the end.
  public void drain() {
    for (List<Application> stage : List.of(producers, consumers)) {
      stage.forEach(Application::stop);
      stage.forEach(each -> clusters.await(each + " finishes", each::isFinished));
      stage.clear();
    }
  }

  public void kill() {
    producers.forEach(Application::kill);
    consumers.forEach(Application::kill);
  }
}
