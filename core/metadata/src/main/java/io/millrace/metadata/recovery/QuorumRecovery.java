package io.millrace.metadata.recovery;

import io.millrace.log.history.EpochJumps;
import io.millrace.metadata.format.CheckpointBytes;
import io.millrace.metadata.format.ClusterFormatter;
import io.millrace.metadata.format.FirstVoters;
import io.millrace.metadata.format.FormatRequest;
import io.millrace.metadata.format.MetaPropertiesFile;
import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.metadata.identity.CommitPoint;
import io.millrace.metadata.identity.NodeHistory;
import io.millrace.metadata.identity.QuorumGeneration;
import io.millrace.metadata.raft.MetadataLog;
import io.millrace.metadata.raft.QuorumStateFile;
import io.millrace.metadata.raft.SupersededLog;
import io.millrace.metadata.stored.StoredQuorum;
import io.millrace.runtime.Disk;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.Snapshots;

/// Makes a stopped node the only voter of its cluster, by writing one snapshot that begins the next
/// [QuorumGeneration]. All methods block.
///
/// @param node the configuration of the new voter
/// @param source the metadata to continue with
/// @param highest the highest offset and epoch of all inspected logs
public record QuorumRecovery(
    World world,
    FormatRequest node,
    MetaPropertiesFile identity,
    NodeHistory history,
    SurvivingLog source,
    OffsetAndEpoch highest) {

  /// Selects the most recent log. Changes nothing.
  ///
  /// @param copies logs of other nodes; empty to use the node's own
  /// @throws IOException if there is no usable log of the node's cluster
  public static QuorumRecovery inspect(World world, FormatRequest node, List<Path> copies)
      throws IOException {
    Disk disk = world.disk();
    Path own = node.metadataDir().resolve(MetadataLog.FOLDER);
    List<SurvivingLog> logs = new ArrayList<>();
    for (Path path : copies.isEmpty() ? List.of(own) : copies) {
      logs.add(SurvivingLog.read(disk, path));
      if (logs.getLast().isEmpty()) {
        throw new IOException(
            path
                + " has no metadata. Name the metadata directory of a surviving controller or broker with --from.");
      }
    }
    OffsetAndEpoch replaced = StoredQuorum.read(disk, node.metadataDir()).extent().end();
    // A log of a later generation stems from an earlier attempt, which the copies are to replace.
    if (!copies.isEmpty()
        && logs.stream()
            .anyMatch(log ->
                QuorumGeneration.of(log.end().offset()) == QuorumGeneration.of(replaced.offset()))
        && replaced.offset() > 0) {
      logs.addFirst(SurvivingLog.read(disk, own));
    }
    SurvivingLog source = Collections.max(logs, Comparator.comparing(SurvivingLog::end));
    var history = NodeHistory.read(disk, directories(node).stream().filter(disk::exists).toList());
    MetaPropertiesFile identity = identity(world, node, source);
    for (SurvivingLog log : logs) {
      Uuid incarnation = ClusterIncarnation.of(log.image());
      if (ClusterIncarnation.differ(incarnation, history.incarnation())
          || ClusterIncarnation.differ(incarnation, ClusterIncarnation.of(source.image()))
          || (log.owner() != null && !log.owner().clusterId().equals(identity.clusterId()))) {
        throw new IOException(
            log.folder() + " belongs to another cluster than the other directories.");
      }
    }
    long offset =
        history.commits().stream()
            .mapToLong(CommitPoint::offset)
            .reduce(Math.max(replaced.offset(), source.end().offset()), Math::max);
    int epoch =
        history.commits().stream()
            .mapToInt(CommitPoint::epoch)
            .reduce(Math.max(replaced.epoch(), source.end().epoch()), Math::max);
    return new QuorumRecovery(
        world, node, identity, history, source, new OffsetAndEpoch(offset, epoch));
  }

  private static List<Path> directories(FormatRequest node) {
    return Stream.concat(Stream.of(node.metadataDir()), node.logDirs().stream())
        .distinct()
        .toList();
  }

  private static MetaPropertiesFile identity(World world, FormatRequest node, SurvivingLog source)
      throws IOException {
    Integer nodeId = node.nodeId();
    for (Path directory : directories(node)) {
      if (SurvivingLog.ownerOf(world.disk(), directory) instanceof MetaPropertiesFile owner) {
        if (nodeId != null && nodeId != owner.nodeId()) {
          throw new IOException(
              "%s belongs to node %d, but node.id is %d."
                  .formatted(directory, owner.nodeId(), nodeId));
        }
        return directory.equals(node.metadataDir()) && owner.directoryId() != null
            ? owner
            : new MetaPropertiesFile(
                owner.clusterId(), owner.nodeId(), ClusterFormatter.newId(world));
      }
    }
    if (source.owner() == null || nodeId == null) {
      throw new IOException(
          "An empty node needs node.id, and the survivor's meta.properties beside "
              + source.folder()
              + ".");
    }
    return new MetaPropertiesFile(
        source.owner().clusterId(), nodeId, ClusterFormatter.newId(world));
  }

  /// The failed preconditions, each with its remedy.
  public List<String> refusals() {
    List<String> refusals = new ArrayList<>();
    if (!node.controller()) {
      refusals.add(
          "This node is not a controller. Add the controller role and a controller listener, or run the command on a new controller with --from.");
    } else if (!node.staticVoters().isEmpty()
        && !node.staticVoters().containsKey(identity.nodeId())) {
      refusals.add("controller.quorum.voters does not list this node. Add it on all nodes.");
    }
    if (source
        .image()
        .features()
        .metadataVersionOrThrow()
        .isLessThan(MetadataVersion.IBP_3_9_IV0)) {
      refusals.add(
          "A recovery needs metadata.version 3.9 or later. Follow \"Restore the metadata\" in docs/operate/recovery.md.");
    }
    return refusals;
  }

  public SortedSet<Integer> formerVoters() {
    return new TreeSet<>(
        source.quorum().voters() instanceof VoterSet voters
            ? voters.voterIds()
            : source.image().cluster().controllers().keySet());
  }

  /// The brokers that were voters, and have provided neither the node nor the source.
  public SortedSet<Integer> presumedLostBrokers() {
    SortedSet<Integer> lost = formerVoters();
    lost.retainAll(source.image().cluster().brokers().keySet());
    if (history.hasJoined()) {
      lost.remove(identity.nodeId());
    }
    if (source.owner() != null) {
      lost.remove(source.owner().nodeId());
    }
    return lost;
  }

  /// The partitions that stay offline, because only lost brokers have all their records.
  public List<TopicPartition> offlineWithout(Set<Integer> lost) {
    List<TopicPartition> offline = new ArrayList<>();
    new TreeMap<>(source.image().topics().topicsByName())
        .forEach((name, topic) ->
            new TreeMap<>(topic.partitions())
                .forEach((index, partition) -> {
                  if (!RecoveredRecords.hasSurvivor(partition, lost)) {
                    offline.add(new TopicPartition(name, index));
                  }
                }));
    return offline;
  }

  /// The snapshot's rename is the commit point. An interrupted call can be repeated.
  ///
  /// @param lost brokers that no partition must wait for
  /// @throws IOException also if a process uses the metadata directory
  public void apply(Set<Integer> lost) throws IOException {
    Invariant.check(refusals().isEmpty(), "a refused recovery is not applied");
    Disk disk = world.disk();
    Path folder = node.metadataDir().resolve(MetadataLog.FOLDER);
    ClusterFormatter.createDurably(disk, folder);
    AutoCloseable lock = disk.lock(node.metadataDir().resolve(".lock"));
    try {
      identity.write(disk, node.metadataDir());
      var start =
          new OffsetAndEpoch(
              QuorumGeneration.nextStart(highest.offset()),
              highest.epoch() + EpochJumps.QUORUM_RECOVERY);
      List<Path> superseded = SupersededLog.save(disk, folder, start.offset());
      VoterSet voters =
          FirstVoters.standalone(
              identity.nodeId(),
              Invariant.present(identity.directoryId(), "directory id"),
              node.controllerEndpoints());
      disk.replace(
          Snapshots.snapshotPath(folder, start),
          CheckpointBytes.of(
              world.clock(),
              KRaftVersion.KRAFT_VERSION_1,
              voters,
              world.clock().wallMs(),
              RecoveredRecords.of(source.image(), history, lost)));
      // A damaged segment would stop the start.
      for (Path file : superseded.reversed()) {
        disk.delete(file);
      }
      disk.delete(folder.resolve(QuorumStateFile.NAME));
      disk.syncDirectory(folder);
    } finally {
      Utils.closeQuietly(lock, "the directory lock");
    }
  }
}
