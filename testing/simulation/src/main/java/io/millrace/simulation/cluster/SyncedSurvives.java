package io.millrace.simulation.cluster;

import io.millrace.log.PartitionLog;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.virtual.VirtualDisk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/// Whatever a log takes for synced survives a power failure. Acknowledgements rely on that, so that
/// a slip is seen without any power failing at the worst moment.
///
/// Looks at the segments that are appended to, and past the log at what the device has. A segment
/// with a flipped bit cannot be parsed, and a log with lost files is skipped until its repair.
public final class SyncedSurvives {

  private static final int HEADER = 12;

  /// By node and folder. The logs themselves would make poor keys: all identity hashes are equal.
  private final Map<String, Map<Path, Place>> placesByNode = new HashMap<>();

  /// A batch that begins below everything that is not safe.
  private record Place(PartitionLog log, long baseOffset, Path file, int position) {}

  private final BiPredicate<SimulatedNode, Path> hasFlippedBit;

  public SyncedSurvives(BiPredicate<SimulatedNode, Path> hasFlippedBit) {
    this.hasFlippedBit = hasFlippedBit;
  }

  public void look(List<SimulatedNode> nodes) {
    for (SimulatedNode node : nodes) {
      NodeAssembly assembly = node.assembly();
      if (assembly != null) {
        for (Partition partition : assembly.hosted().partitions()) {
          look(node, partition.hosted().log());
        }
      }
    }
  }

  private void look(SimulatedNode node, PartitionLog log) {
    long base = log.activeSegmentBaseOffset();
    long synced = log.recoveryPoint();
    if (synced <= base || node.isDamaged(log.dir())) {
      return;
    }
    VirtualDisk disk = node.machine().disk();
    Map<Path, Place> places = placesByNode.computeIfAbsent(node.name(), _ -> new HashMap<>());
    Place before = places.get(log.dir());
    if (before == null || before.log != log || before.baseOffset != base) {
      before = new Place(log, base, log.dir().resolve(LogFiles.name(base, LogFiles.LOG)), 0);
    }
    Path file = before.file;
    if (hasFlippedBit.test(node, file)) {
      return;
    }
    int safe = disk.safeBytes(file);
    int at = before.position <= safe ? before.position : 0;
    byte[] header = disk.peek(file, at, HEADER);
    while (header.length == HEADER && !awaitsRepair(log, base, at)) {
      ByteBuffer batch = ByteBuffer.wrap(header);
      int end = at + HEADER + batch.getInt(8);
      if (end > safe || end <= at) {
        if (batch.getLong(0) < synced && places.remove(log.dir()) != null) {
          // The file may have been written anew since: it is read from its beginning.
          look(node, log);
          return;
        }
        if (batch.getLong(0) < synced) {
          throw new InvariantBroken(
              SyncedSurvives.class,
              String.format(
                  "%s takes %s for synced up to %d, and a power failure may take the batch at %d",
                  node.name(), log.dir(), synced, batch.getLong(0)));
        }
        break;
      }
      at = end;
      header = disk.peek(file, at, HEADER);
    }
    places.put(log.dir(), new Place(log, base, file, at));
  }

  /// A follower acknowledges nothing from the first unrepaired offset on.
  private static boolean awaitsRepair(PartitionLog log, long segmentOffset, int position) {
    return log.firstDamage() instanceof CorruptRange damage
        && (damage.segmentOffset() < segmentOffset || damage.position() <= position);
  }
}
