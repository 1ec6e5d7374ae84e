package io.millrace.simulation.fault;

import io.millrace.log.format.SegmentManifest;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.DiskFile;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.virtual.VirtualDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Deletes or shortens one file of a stopped node: a segment in at least half of the cases, and
/// otherwise a file of any type. A log's first segment is deleted with or without the manifest.
///
/// A leader whose uploads are disabled loses its first segment and the manifest. The log then looks
/// as if that segment were remote.
final class FileLoss extends NodeDamage {
  private List<Path> withoutUploads = List.of();

  FileLoss(Context context, Fault fault) {
    super(context, fault);
  }

  @Override
  void begin() {
    if (target.assembly() instanceof NodeAssembly node) {
      withoutUploads =
          node.hosted().partitions().stream()
              .filter(Partition::isLeader)
              .map(it -> it.hosted().log())
              .filter(it -> cluster.hasSharedTopics() && it.config().tier().copyDisabled())
              .map(it -> it.dir())
              .toList();
    }
    stopAndDamage();
  }

  @Override
  Path damage(VirtualDisk disk) throws IOException {
    Path path = pickFile(disk);
    if (fault.kind() == FaultKind.MISSING_FILE) {
      log(path + " of " + target.name() + " is deleted");
      if (isFirstSegment(disk, path)
          && (withoutUploads.contains(path.getParent()) || random.nextBoolean())) {
        log("its manifest is deleted too");
        DiskChange.delete(path.resolveSibling(SegmentManifest.NAME)).apply(disk);
      }
      DiskChange.delete(path).apply(disk);
      return path;
    }
    int size = pickSize(path, disk.peek(path));
    log(path + " of " + target.name() + " is shortened to " + size + " bytes");
    DiskFile file = disk.openInPlace(path);
    try {
      file.truncate(size);
      file.sync();
    } finally {
      file.release();
    }
    return path;
  }

  private static boolean isFirstSegment(VirtualDisk disk, Path path) {
    return Copies.isSegment(path)
        && disk.filesBelow(Objects.requireNonNull(path.getParent())).stream()
            .noneMatch(other -> Copies.isSegment(other) && other.compareTo(path) < 0);
  }

  private Path pickFile(VirtualDisk disk) {
    List<Path> closed = cluster.hasSharedTopics() ? closedUserSegments(disk) : List.of();
    for (Path file : closed) {
      if (withoutUploads.contains(file.getParent()) && isFirstSegment(disk, file)) {
        return file;
      }
    }
    if (!closed.isEmpty() && random.nextBoolean()) {
      return pick(closed);
    }
    Map<String, List<Path>> byType = new TreeMap<>();
    boolean segmentsOnly = random.nextBoolean();
    for (Path file : disk.filesBelow(ROOT)) {
      if (disk.peek(file, 0, 1).length > 0 && (!segmentsOnly || Copies.isSegment(file))) {
        String type = String.valueOf(file.getFileName()).replaceAll("^\\d.*\\.", "");
        byType.computeIfAbsent(type, _ -> new ArrayList<>()).add(file);
      }
    }
    return pick(pick(List.copyOf(byType.values())));
  }

  /// Few files are such segments if clients are slow, and a fetch does not replace them.
  private static List<Path> closedUserSegments(VirtualDisk disk) {
    List<Path> segments = disk.filesBelow(ROOT).stream().filter(Copies::isSegment).toList();
    return segments.stream()
        .filter(file -> !file.toString().contains("/__") && disk.peek(file, 0, 1).length > 0)
        .filter(file ->
            segments.stream()
                .anyMatch(next -> next.startsWith(file.getParent()) && next.compareTo(file) > 0))
        .toList();
  }

  /// A segment often ends between two batches, where no checksum reveals the loss.
  private int pickSize(Path path, byte[] content) {
    List<RecordBatch> batches = Copies.isSegment(path) ? Copies.validBatches(content) : List.of();
    return batches.isEmpty() || random.nextBoolean()
        ? random.nextInt(content.length)
        : batches.stream()
            .limit(random.nextInt(batches.size()))
            .mapToInt(RecordBatch::sizeInBytes)
            .sum();
  }
}
