package io.millrace.simulation.fault;

import io.millrace.runtime.virtual.VirtualDisk;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// The contents of log folders, read from the disks without the product's code.
public final class StoredLogs {
  private static final Pattern SEGMENT = Pattern.compile("/[^/.]+/([^/]+)/(\\d+)\\.log");

  private record Segment(String folder, long baseOffset, List<RecordBatch> batches) {}

  private StoredLogs() {}

  /// The records in the selected folders of a node, without transaction markers.
  public static List<Record> records(SimulatedNode node, Predicate<String> folders) {
    List<Record> records = new ArrayList<>();
    segments(node, folders).stream()
        .flatMap(segment -> segment.batches.stream())
        .filter(batch -> !batch.isControlBatch())
        .forEach(batch -> batch.forEach(records::add));
    return records;
  }

  /// By folder, the highest log end offset of any replica. Omits internal topics.
  static Map<String, Long> endOffsets(SimulatedCluster cluster) {
    Map<String, Long> ends = new TreeMap<>();
    for (SimulatedNode node : cluster.nodes()) {
      for (Segment it : segments(node, folder -> !folder.startsWith("__"))) {
        long end = it.batches.isEmpty() ? it.baseOffset : it.batches.getLast().nextOffset();
        ends.merge(it.folder, end, Math::max);
      }
    }
    return ends;
  }

  private static List<Segment> segments(SimulatedNode node, Predicate<String> folders) {
    VirtualDisk disk = node.machine().disk();
    List<Segment> segments = new ArrayList<>();
    for (Path file : disk.filesBelow(Incident.ROOT)) {
      Matcher name = SEGMENT.matcher(file.toString());
      if (name.matches() && folders.test(name.group(1))) {
        segments.add(
            new Segment(
                name.group(1),
                Long.parseLong(name.group(2)),
                Copies.validBatches(disk.peek(file))));
      }
    }
    return segments;
  }
}
