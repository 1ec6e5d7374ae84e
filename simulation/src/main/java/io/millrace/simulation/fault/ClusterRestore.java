package io.millrace.simulation.fault;

import io.millrace.runtime.virtual.DiskSnapshot;
import io.millrace.runtime.virtual.VirtualNode;
import io.millrace.simulation.audit.AcknowledgedStays;
import io.millrace.simulation.audit.Acts;
import io.millrace.simulation.audit.DeletionStays;
import io.millrace.simulation.audit.Ledger;
import io.millrace.simulation.audit.StoredOnceInOrder;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.producer.ProducerClient;
import io.millrace.simulation.client.producer.ProducerSettings;
import io.millrace.simulation.client.reader.ReaderClient;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;

/// Backs up all nodes at one moment, and later restores their metadata logs or their whole disks.
///
/// Running clients cannot continue with older epochs, so this fault has its own topic and clients.
/// New producers start before and after the restore. Every acknowledged record must be readable at
/// the end, unless the restore destroyed all its [Copies].
sealed class ClusterRestore extends Incident permits OutdatedMetadata {
  private static final int PARTITIONS = 2;
  static final int PRODUCERS = 3;

  private final Map<SimulatedNode, DiskSnapshot> backups = new LinkedHashMap<>();
  final String topic;
  private final Ledger ledger;
  private boolean exclusive;

  ClusterRestore(Context context, Fault fault) {
    super(context, fault);
    this.topic = "restored-" + target.name() + "-" + fault.number();
    this.ledger = new Ledger(new DeletionStays(_ -> Integer.MAX_VALUE), new Acts(world::nanos));
  }

  @Override
  void begin() {
    TopicSetUp setUp =
        new TopicSetUp(
            clientMachine(), cluster.bootstrap(), topic, PARTITIONS, context.scenario().replicas());
    setUp.start();
    await(
        "its topic",
        setUp::isDone,
        () -> {
          startProducers("first", 1);
          after(SECOND, this::backUp);
        });
  }

  final void takeBackups() {
    log("all nodes are backed up");
    cluster.nodes().forEach(node -> backups.put(node, node.machine().disk().snapshot()));
  }

  private void backUp() {
    takeBackups();
    // A restart takes leader epochs and producer ids that the backup does not know.
    for (SimulatedNode node : cluster.nodes()) {
      if (random.nextBoolean()) {
        node.kill();
        node.start();
      }
    }
    startProducers("before", PRODUCERS);
    after(
        SECOND + fault.lastsNanos(),
        () -> {
          exclusive = true;
          awaitCalm(this::restore);
        });
  }

  private void restore() {
    restoreBackups();
    await("recovery", cluster::isWhole, this::produceAgain);
  }

  final void restoreBackups() {
    clientMachine().kill();
    Path path = fault.kind() == FaultKind.RESTORE_CLUSTER ? ROOT : METADATA_LOG;
    Copies before = Copies.on(cluster.nodes(), ROOT);
    backups.forEach((node, backup) -> {
      takeDown(node);
      node.machine().disk().restore(backup, path);
      node.onRollback();
      after(random.nextLong(SECOND, 2 * SECOND), node::release);
    });
    Copies destroyed = before.minus(Copies.on(cluster.nodes(), ROOT));
    log(path + " of all nodes is restored, which destroys " + destroyed);
    ledger.excuse((partition, offset) -> destroyed.covers(partition, offset, offset + 1));
  }

  final void produceAgain() {
    exclusive = false;
    List<ProducerClient> producers = startProducers("after", PRODUCERS);
    after(
        2 * SECOND,
        () -> {
          producers.forEach(ProducerClient::stop);
          await(
              "acknowledgements",
              () -> producers.stream().allMatch(ProducerClient::isIdle),
              this::audit);
        });
  }

  private void audit() {
    exclusive = true;
    ReaderClient auditor =
        new ReaderClient(
            clientMachine(),
            cluster.bootstrap(),
            Ledger.AUDITOR,
            topic,
            ledger,
            () -> false,
            IsolationLevel.READ_UNCOMMITTED);
    awaitCalm(() -> {
      auditor.start();
      await(
          "a complete read",
          auditor::isAtEnd,
          () -> {
            AcknowledgedStays.check(ledger);
            StoredOnceInOrder.check(ledger);
            clientMachine().kill();
            end();
          });
    });
  }

  final List<ProducerClient> startProducers(String phase, int count) {
    List<ProducerClient> producers =
        IntStream.range(0, count)
            .mapToObj(i ->
                new ProducerClient(
                    clientMachine(),
                    cluster.bootstrap(),
                    phase + i,
                    topic,
                    ProducerSettings.exactlyOnce(),
                    ledger))
            .toList();
    producers.forEach(ProducerClient::start);
    return producers;
  }

  private VirtualNode clientMachine() {
    return world.node(topic + "-clients");
  }

  @Override
  boolean excludes(FaultKind kind) {
    return exclusive || super.excludes(kind);
  }
}
