package io.millrace.simulation.fault;

import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog;
import io.millrace.virtual.DiskSnapshot;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.image.MetadataImage;

/// Backs up all nodes at one moment, and later restores their metadata logs or their whole disks.
///
/// Running clients cannot continue with older epochs, so this fault has its own topic and clients.
/// New producers start before and after the restore. Every acknowledged record must be readable at
/// the end, unless a restore of all disks undid it.
sealed class ClusterRestore extends TopicIncident permits OutdatedMetadata {
  private static final int PARTITIONS = 2;

  private final Map<SimulatedNode, DiskSnapshot> backups = new LinkedHashMap<>();
  private long backupNanos;
  private MetadataImage backupImage = MetadataImage.EMPTY;

  ClusterRestore(Context context, Fault fault) {
    super(context, fault, "restored");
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
          startProducers(1);
          after(SECOND, this::backUp);
        });
  }

  final void takeBackups() {
    log("all nodes are backed up");
    backupNanos = world.nanos();
    backupImage = Objects.requireNonNullElse(cluster.image(), MetadataImage.EMPTY);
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
    startProducers(PRODUCERS);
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
    Map<String, Long> endOffsets = StoredLogs.endOffsets(cluster);
    backups.forEach((node, backup) -> {
      takeDown(node);
      node.machine().disk().restore(backup, path);
      node.onRollback();
      after(random.nextLong(SECOND, 2 * SECOND), node::release);
    });
    cluster
        .faultLog()
        .onRestored(
            new FaultLog.Restore(
                path.equals(ROOT),
                backupNanos,
                world.nanos(),
                endOffsets,
                StoredLogs.commonValues(cluster, backupImage)));
    Copies destroyed = before.minus(Copies.on(cluster.nodes(), ROOT));
    log(path + " of all nodes is restored, which destroys " + destroyed);
  }
}
