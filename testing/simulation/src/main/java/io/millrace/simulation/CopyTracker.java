package io.millrace.simulation;

import io.millrace.directories.LogDirectories;
import io.millrace.log.format.LogFiles;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.fault.Copies;
import io.millrace.simulation.model.ClientHistory;
import io.millrace.simulation.model.CopyLedger.Copy;
import io.millrace.simulation.model.CopyLedger.Place;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.FaultLog;
import io.millrace.simulation.scenario.Topology;
import io.millrace.trash.Trash;
import io.millrace.virtual.DiskObserver;
import io.millrace.virtual.VirtualDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Keeps the model's ledger of copies for one cluster. It reads each segment file and object of the
/// shared topics as it changes, without the product's code. A file that is marked for deletion is
/// no copy.
///
/// It also records in the [FaultLog] the damage to each node's copy of a partition:
///
/// - the batches and the files of the trash that are gone just after a change from outside;
/// - a folder of the trash in which a call fails, or whose eviction from a full disk is reported;
/// - the trash of a broker that has left.
///
/// Whatever else the node removes is its own doing, even during a fault.
final class CopyTracker implements DiskObserver {
  /// A log's folder, which has a suffix if it is not a replica's, or a file in it.
  private static final Pattern FOLDER =
      Pattern.compile("/[^/.]+/([^/]+)-(\\d+)(\\.[\\w-]+-(?:stray|future))?(/.*)?");

  private static final Pattern OBJECT = Pattern.compile("(?:.*/)?segments/([^/]+)/.*\\.log");
  private static final Path ROOT = Path.of("/");
  private static final String NOTE = "trash-note";

  /// The part of a file or object that has been read: its batches up to the first invalid one.
  private static final class Segment {
    final Copy copy;
    final List<Long> baseOffsets = new ArrayList<>();
    final Set<String> values = new HashSet<>();
    int bytes;

    Segment(Copy copy) {
      this.copy = copy;
    }
  }

  private final String name;
  private final SimulatedCluster cluster;
  private final Model model;

  /// By node and path.
  private final Map<Integer, NavigableMap<String, Segment>> files = new HashMap<>();

  private final Map<String, Segment> objects = new HashMap<>();

  /// The nodes whose files a fault is changing.
  private final List<SimulatedNode> damaged = new ArrayList<>();

  CopyTracker(String name, SimulatedCluster cluster, Model model) {
    this.name = name;
    this.cluster = cluster;
    this.model = model;
  }

  /// @param object null after a deletion
  void onObjectChange(String key, Bucket.@Nullable Stored object) {
    Matcher segment = OBJECT.matcher(key);
    if (segment.matches() && model.program.owns(segment.group(1))) {
      var now = new Segment(new Copy(name, -1, Place.STORE, key));
      if (object != null && object.whole()) {
        read(now, object.payload());
      }
      if (objects.put(key, now) instanceof Segment before) {
        remove(before, now, false);
      }
    }
  }

  @Override
  public void onChange(VirtualDisk disk, String operation, List<Path> paths) {
    Path path = paths.getFirst();
    if (!(node(disk) instanceof SimulatedNode node) || damaged.contains(node)) {
      return;
    }
    if (operation.equals("write") && files(node).get(path.toString()) instanceof Segment segment) {
      read(segment, disk.peek(path, segment.bytes, Integer.MAX_VALUE));
    } else if (path.endsWith(NOTE) && partition(path) != null) {
      update(node, List.of(path.resolve("..").normalize()), false);
    } else if (paths.stream().anyMatch(it -> partition(it) != null)) {
      if (isEviction(node, paths)) {
        onTrashLoss(node, path, true);
      }
      update(node, paths, false);
    }
  }

  /// A node reports an eviction before it deletes the folder. One that is starting cannot be asked.
  private static boolean isEviction(SimulatedNode node, List<Path> paths) {
    VirtualDisk disk = node.machine().disk();
    String folder = String.valueOf(paths.getFirst().getFileName());
    return paths.getLast().toString().endsWith("-delete")
        && (disk.faults().isNearlyFull() || disk.usableBytes(paths.getFirst()) == 0)
        && (!(node.isReady()
                && node.assembly() instanceof NodeAssembly assembly
                && assembly.directories() instanceof LogDirectories directories)
            || Trash.of(directories).evictions().stream()
                .anyMatch(it -> folder.startsWith(it.partition() + ".")));
  }

  @Override
  public void onFailure(VirtualDisk disk, Path path) {
    if (node(disk) instanceof SimulatedNode node) {
      onTrashLoss(node, path, false);
    }
  }

  @Override
  public Runnable beforeDamage(VirtualDisk disk) {
    if (!(node(disk) instanceof SimulatedNode node)) {
      return () -> {};
    }
    Map<Path, Integer> before = trashFiles(disk);
    damaged.add(node);
    return () -> {
      damaged.remove(node);
      before.entrySet().removeAll(trashFiles(disk).entrySet());
      before.keySet().forEach(file -> onTrashLoss(node, file, false));
      update(node, List.of(ROOT), true);
    };
  }

  /// Precedes the removal of the node from the cluster.
  void onLeaving(SimulatedNode node) {
    trashFiles(node.machine().disk()).keySet().forEach(file -> onTrashLoss(node, file, false));
    files(node).values().forEach(it -> model.copies.remove(it.copy, it.values, true));
  }

  /// Reads the files at or below the paths again. The new copies of a rename come first.
  private void update(SimulatedNode node, List<Path> paths, boolean byFault) {
    VirtualDisk disk = node.machine().disk();
    NavigableMap<String, Segment> known = files(node);
    Map<String, Segment> before = new LinkedHashMap<>();
    for (Path path : paths) {
      String prefix = path.toString();
      Map<String, Segment> range = known.subMap(prefix, prefix + Character.MAX_VALUE);
      range.forEach((file, segment) -> {
        if (Path.of(file).startsWith(path)) {
          before.put(file, segment);
        }
      });
    }
    before.keySet().forEach(known::remove);
    for (Path path : paths) {
      for (Path file : Stream.concat(Stream.of(path), disk.filesBelow(path).stream()).toList()) {
        if (isSegment(file) && disk.peek(file, 0, 1).length > 0) {
          var segment = new Segment(new Copy(name, node.id() - 1, place(disk, file), "" + file));
          known.put(file.toString(), segment);
          read(segment, disk.peek(file));
        }
      }
    }
    before.forEach((file, old) -> {
      Segment now = known.getOrDefault(file, new Segment(old.copy));
      remove(old, now, byFault);
      if (byFault) {
        old.baseOffsets.stream()
            .filter(offset -> !now.baseOffsets.contains(offset))
            .findFirst()
            .ifPresent(offset -> onDamage(node, Path.of(file), offset, false));
      }
    });
  }

  private void read(Segment segment, byte[] bytes) {
    List<String> values = new ArrayList<>();
    for (RecordBatch batch : Copies.validBatches(bytes)) {
      segment.bytes += batch.sizeInBytes();
      segment.baseOffsets.add(batch.baseOffset());
      for (Record record : batch) {
        if (!batch.isControlBatch() && record.hasKey()) {
          values.add(ClientHistory.valueOf(record));
        }
      }
    }
    segment.values.addAll(values);
    model.copies.add(segment.copy, values);
  }

  private void remove(Segment before, Segment now, boolean byFault) {
    if (before.copy.equals(now.copy)) {
      before.values.removeAll(now.values);
    }
    model.copies.remove(before.copy, before.values, byFault);
  }

  /// All records of a folder may depend on any of its files.
  private void onTrashLoss(SimulatedNode node, Path path, boolean evicted) {
    if (isStray(path) || path.endsWith(NOTE)) {
      onDamage(node, path, 0, evicted);
    }
  }

  private void onDamage(SimulatedNode node, Path path, long offset, boolean evicted) {
    if (partition(path) instanceof TopicPartition partition) {
      long nanos = model.nanos.getAsLong();
      cluster
          .faultLog()
          .onDamage(new FaultLog.Damage(node.id() - 1, partition, offset, nanos, evicted));
    }
  }

  /// The hashes of the files in `-stray` folders, except for segments.
  private Map<Path, Integer> trashFiles(VirtualDisk disk) {
    Map<Path, Integer> hashes = new TreeMap<>();
    disk.filesBelow(ROOT).stream()
        .filter(file -> isStray(file) && !isSegment(file))
        .forEach(file -> hashes.put(file, Arrays.hashCode(disk.peek(file))));
    return hashes;
  }

  private static Place place(VirtualDisk disk, Path file) {
    if (isStray(file) && disk.peek(file.resolveSibling(NOTE), 0, 1).length == 0) {
      return Place.STRAY;
    }
    if (file.toString().contains(Program.SharedTopic.RESTORED)) {
      return Place.RESTORED;
    }
    return isStray(file) ? Place.TRASH : Place.LOG;
  }

  private boolean isSegment(Path file) {
    String path = file.toString();
    return (path.endsWith(LogFiles.LOG) || path.endsWith(LogFiles.LOG + LogFiles.SWAP))
        && partition(file) != null;
  }

  private static boolean isStray(Path path) {
    return path.toString().contains("-stray");
  }

  /// With its shared name; null for a path outside the folders of the shared topics.
  private @Nullable TopicPartition partition(Path path) {
    Matcher folder = FOLDER.matcher(path.toString());
    return folder.matches() && model.program.owns(folder.group(1))
        ? new TopicPartition(
            Topology.sharedName(folder.group(1)), Integer.parseInt(folder.group(2)))
        : null;
  }

  private NavigableMap<String, Segment> files(SimulatedNode node) {
    return files.computeIfAbsent(node.id(), _ -> new TreeMap<>());
  }

  private @Nullable SimulatedNode node(VirtualDisk disk) {
    return cluster.nodes().stream()
        .filter(it -> it.name().equals(disk.name()))
        .findAny()
        .orElse(null);
  }
}
