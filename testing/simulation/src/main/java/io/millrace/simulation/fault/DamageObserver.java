package io.millrace.simulation.fault;

import io.millrace.log.format.LogFiles;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.FaultLog;
import io.millrace.simulation.scenario.Topology;
import io.millrace.trash.Trash;
import io.millrace.virtual.DiskObserver;
import io.millrace.virtual.VirtualDisk;
import io.millrace.virtual.VirtualWorld;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Records in the [FaultLog] which copies of the shared topics a fault is seen to destroy:
///
/// - the records and the files of the trash that are gone just after a change from outside;
/// - a folder of the trash in which a call fails, or whose eviction from a full disk is reported;
/// - the trash of a broker that has left.
///
/// Whatever else the node removes is its own doing, even during a fault.
public final class DamageObserver implements DiskObserver {
  /// A log's folder, which has a suffix if it is not a replica's.
  private static final Pattern FOLDER =
      Pattern.compile("/[^/.]+/([^/]+)-(\\d+)(\\.\\w+-stray)?(/.*)?");

  /// A batch, or another file of the trash.
  ///
  /// @param offset 0 for a file, on which all records of its folder may depend
  private record Piece(TopicPartition partition, Path file, long offset, long checksum) {}

  private final VirtualWorld world;
  private final SimulatedCluster cluster;
  private final List<String> topics;

  /// @param topics their side topics are observed too
  public DamageObserver(VirtualWorld world, SimulatedCluster cluster, List<String> topics) {
    this.world = world;
    this.cluster = cluster;
    this.topics = topics;
  }

  @Override
  public Runnable beforeDamage(VirtualDisk disk) {
    if (node(disk).isEmpty()) {
      return () -> {};
    }
    Set<Piece> before = pieces(disk);
    return () -> {
      before.removeAll(pieces(disk));
      record(disk, before);
    };
  }

  @Override
  public void onFailure(VirtualDisk disk, Path path) {
    if (isTrash(path) && partition(path) instanceof TopicPartition partition) {
      record(disk, Set.of(new Piece(partition, path, 0, 0)));
    }
  }

  @Override
  public void onChange(VirtualDisk disk, String operation, List<Path> paths) {
    if (operation.equals("rename")
        && paths.getLast().toString().endsWith("-delete")
        && (disk.faults().isNearlyFull() || disk.usableBytes(paths.getFirst()) == 0)
        && mayBeReported(disk, paths.getFirst())) {
      onFailure(disk, paths.getFirst());
    }
  }

  /// A node reports an eviction before it deletes the folder. One that is starting cannot be asked.
  private boolean mayBeReported(VirtualDisk disk, Path path) {
    Matcher folder = FOLDER.matcher(path.toString());
    return !folder.matches()
        || !isTrash(path)
        || node(disk)
            .filter(SimulatedNode::isReady)
            .map(SimulatedNode::assembly)
            .map(NodeAssembly::directories)
            .map(it ->
                Trash.of(it).evictions().stream()
                    .anyMatch(eviction ->
                        eviction
                            .partition()
                            .toString()
                            .equals(folder.group(1) + "-" + folder.group(2))))
            .orElse(true);
  }

  /// Precedes the removal of the node from the cluster.
  public void onLeaving(SimulatedNode node) {
    Set<Piece> trash = pieces(node.machine().disk());
    trash.removeIf(it -> !isTrash(it.file));
    record(node.machine().disk(), trash);
  }

  private void record(VirtualDisk disk, Set<Piece> lost) {
    Map<TopicPartition, Long> firstOffsets = new LinkedHashMap<>();
    lost.forEach(it -> firstOffsets.merge(it.partition, it.offset, Math::min));
    node(disk)
        .ifPresent(node ->
            firstOffsets.forEach((partition, offset) ->
                cluster
                    .faultLog()
                    .onDamage(
                        new FaultLog.Damage(node.id() - 1, partition, offset, world.nanos()))));
  }

  private Optional<SimulatedNode> node(VirtualDisk disk) {
    return cluster.nodes().stream().filter(it -> it.name().equals(disk.name())).findFirst();
  }

  private Set<Piece> pieces(VirtualDisk disk) {
    Set<Piece> pieces = new LinkedHashSet<>();
    for (Path file : disk.filesBelow(Incident.ROOT)) {
      if (!(partition(file) instanceof TopicPartition partition)) {
        continue;
      }
      if (file.toString().endsWith(LogFiles.LOG)) {
        for (RecordBatch batch : Copies.validBatches(disk.peek(file))) {
          pieces.add(new Piece(partition, file, batch.baseOffset(), batch.checksum()));
        }
      } else if (isTrash(file)) {
        pieces.add(new Piece(partition, file, 0, Arrays.hashCode(disk.peek(file))));
      }
    }
    return pieces;
  }

  private static boolean isTrash(Path path) {
    return path.toString().contains("-stray");
  }

  /// With its shared name; null for any other file.
  private @Nullable TopicPartition partition(Path path) {
    Matcher folder = FOLDER.matcher(path.toString());
    return folder.matches() && topics.stream().anyMatch(folder.group(1)::startsWith)
        ? new TopicPartition(
            Topology.sharedName(folder.group(1)), Integer.parseInt(folder.group(2)))
        : null;
  }
}
