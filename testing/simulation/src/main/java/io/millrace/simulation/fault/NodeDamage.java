package io.millrace.simulation.fault;

import io.millrace.linking.state.FormerlyCompacted;
import io.millrace.log.PartitionLog;
import io.millrace.metadata.format.BootstrapFile;
import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.cluster.ReplicaStates;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Fault;
import io.millrace.virtual.VirtualDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;

/// Stops a node, changes its files and restarts it. In half of the cases the other nodes go down
/// with it, and return after it.
///
/// Other nodes have a copy of everything, so no loss is excused. The node must regain its batches
/// by itself. It may refuse to start only if its identity or metadata log is affected; the operator
/// then replaces its disks.
abstract class NodeDamage extends Incident {
  private boolean mayRefuse;
  private Copies undamaged = Copies.on(List.of(), ROOT);

  NodeDamage(Context context, Fault fault) {
    super(context, fault);
  }

  /// Changes the disk of the stopped target.
  ///
  /// @return the affected file or directory
  abstract Path damage(VirtualDisk disk) throws IOException;

  final void stopAndDamage() {
    await("a copy of everything on the other nodes", this::isRedundant, this::stop);
  }

  /// Raft cannot protect an entry that a voter forgets while another voter still lacks it.
  private boolean isRedundant() {
    if (!cluster.isWhole()) {
      return false;
    }
    long end = Copies.on(target, METADATA_LOG).endOffset();
    return others().stream().allMatch(node -> Copies.on(node, METADATA_LOG).endOffset() >= end);
  }

  private void stop() {
    target.hold();
    boolean outage = random.nextBoolean();
    if (outage) {
      log("all nodes go down");
      for (SimulatedNode node : others()) {
        takeDown(node);
        after(random.nextLong(SECOND / 5, 3 * SECOND), node::release);
      }
    }
    switch (random.nextInt(outage ? 2 : 3)) {
      case 0 -> target.kill();
      case 1 -> target.powerOff();
      default -> target.stop();
    }
    await("the end of the process", () -> !target.isUp(), this::restart);
  }

  private void restart() {
    target.beforeNextStart(disk -> {
      undamaged = Copies.on(target, ROOT);
      Path path = damage(disk);
      target.setDamaged(disk.isDirectory(path) ? path : path.getParent());
      mayRefuse =
          path.startsWith(METADATA_LOG)
              || path.endsWith("meta.properties")
              || path.endsWith(BootstrapFile.NAME);
      after(SECOND, () -> await("the repair of " + path, this::pollRepair, this::onRepaired));
    });
    target.release();
  }

  private void onRepaired() {
    target.setDamaged(null);
    end();
  }

  private boolean pollRepair() {
    if (target.failure() != null
        && others().stream().allMatch(SimulatedNode::isReady)
        && ReplicaStates.canDoWithout(cluster.nodes(), target.id())) {
      log("the operator replaces the disks of " + target.name());
      mayRefuse = false;
      target.loseDisk();
      target.setDamaged(ROOT);
      target.start();
    }
    return cluster.isWhole() && !hasGap();
  }

  /// Whether an uncompacted log of the target lacks committed offsets on disk.
  private boolean hasGap() {
    Copies stored = Copies.on(target, ROOT);
    for (Partition partition : Objects.requireNonNull(target.assembly()).hosted().partitions()) {
      PartitionLog log = partition.hosted().log();
      if (partition.id().topic().contains(Program.SharedTopic.RESTORED)) {
        if (!commonBatches(partition).minus(stored).isEmpty()) {
          return true;
        }
      } else if (!log.config().compact()
          && !hasSourceGaps(partition)
          && !stored.covers(
              partition.topicPartition(),
              Math.max(log.localStartOffset(), compactedBelow(partition)),
              partition.highWatermark())) {
        return true;
      }
    }
    return false;
  }

  /// The local batches that the target had before the damage, and that all other replicas have.
  /// Each replica of a restored topic keeps the gaps that compaction had left in its own source.
  private Copies commonBatches(Partition partition) {
    TopicPartition id = partition.topicPartition();
    long start = partition.hosted().log().localStartOffset();
    Copies common =
        undamaged.filter(it -> it.log().equals(id.toString()) && it.baseOffset() >= start);
    for (SimulatedNode node : others()) {
      if (node.assembly() instanceof NodeAssembly other && other.hosted().partition(id) != null) {
        common = common.filter(Copies.on(node, ROOT)::contains);
      }
    }
    return common;
  }

  /// A mirror has the holes of its source, even if it has never compacted.
  private boolean hasSourceGaps(Partition partition) {
    return cluster.image() instanceof MetadataImage image
        && FormerlyCompacted.contains(image, partition.id().topic());
  }

  /// On any replica: a topic keeps its holes after its cleanup policy has changed.
  private long compactedBelow(Partition partition) {
    return cluster.nodes().stream()
        .flatMap(node -> Stream.ofNullable(node.assembly()))
        .flatMap(node -> Stream.ofNullable(node.hosted().partition(partition.topicPartition())))
        .mapToLong(replica -> replica.hosted().log().compactable().compactedBelow())
        .max()
        .orElse(0);
  }

  @Override
  final boolean mayStop(SimulatedNode node) {
    return node == target && mayRefuse;
  }
}
