package io.millrace.simulation.fault;

import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.Replicas;

/// The contents of log folders, read from the disks without the product's code.
public final class StoredLogs {
  private static final Pattern SEGMENT = Pattern.compile("/[^/.]+/([^/]+)/(\\d+)\\.log");

  private record Segment(String folder, long baseOffset, List<RecordBatch> batches) {
    Stream<Record> records() {
      return batches.stream()
          .filter(batch -> !batch.isControlBatch())
          .flatMap(batch -> Utils.toList(batch).stream());
    }

    Stream<String> values() {
      return records().filter(Record::hasValue).map(record -> Utils.utf8(record.value()));
    }
  }

  private StoredLogs() {}

  /// The records in the selected folders of a node, without transaction markers.
  public static List<Record> records(SimulatedNode node, Predicate<String> folders) {
    return segments(node, folders).stream().flatMap(Segment::records).toList();
  }

  /// The same without tombstones.
  public static Set<String> values(SimulatedNode node, Predicate<String> folders) {
    return segments(node, folders).stream().flatMap(Segment::values).collect(Collectors.toSet());
  }

  static List<RecordBatch> batches(SimulatedNode node, Predicate<String> folders) {
    return segments(node, folders).stream().flatMap(it -> it.batches.stream()).toList();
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

  /// The values that are in every folder of their partition. Omits internal topics.
  ///
  /// @param image its in-sync replicas count as empty if they have not created their folders yet
  static Set<String> commonValues(SimulatedCluster cluster, MetadataImage image) {
    Map<String, Set<String>> common = new TreeMap<>();
    for (SimulatedNode node : cluster.nodes()) {
      Map<String, Set<String>> local = new TreeMap<>();
      for (TopicImage topic : image.topics().topicsByName().values()) {
        topic
            .partitions()
            .forEach((index, partition) -> {
              if (Replicas.contains(partition.isr, node.id())) {
                local.put(topic.name() + "-" + index, new HashSet<>());
              }
            });
      }
      for (Segment it : segments(node, folder -> folder.matches("(?!__).+-\\d+"))) {
        local.computeIfAbsent(it.folder, _ -> new HashSet<>()).addAll(it.values().toList());
      }
      local.forEach(
          (folder, values) -> common.computeIfAbsent(folder, _ -> values).retainAll(values));
    }
    return common.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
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
