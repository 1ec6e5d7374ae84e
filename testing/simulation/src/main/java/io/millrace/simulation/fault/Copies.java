package io.millrace.simulation.fault;

import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualDisk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/// The batches in the segment files of some nodes at one moment, read without the product's code.
///
/// A loss is excused only if a fault destroyed every copy: the batch was on a disk just before the
/// fault, and on none just after it.
public final class Copies {
  private static final Pattern SEGMENT = Pattern.compile("/[^/.]+/([^/]+-\\d+)/\\d+\\.log");

  /// @param log the name of the partition's folder
  record Batch(String log, long baseOffset, long lastOffset, int epoch, long checksum) {}

  private final Set<Batch> batches = new LinkedHashSet<>();

  private Copies() {}

  static Copies on(List<SimulatedNode> nodes, Path directory) {
    Copies copies = new Copies();
    for (SimulatedNode node : nodes) {
      VirtualDisk disk = node.machine().disk();
      for (Path file : disk.filesBelow(directory)) {
        Matcher segment = SEGMENT.matcher(file.toString());
        if (segment.matches()) {
          for (RecordBatch batch : validBatches(disk.peek(file))) {
            copies.batches.add(
                new Batch(
                    segment.group(1),
                    batch.baseOffset(),
                    batch.lastOffset(),
                    batch.partitionLeaderEpoch(),
                    batch.checksum()));
          }
        }
      }
    }
    return copies;
  }

  static Copies on(SimulatedNode node, Path directory) {
    return on(List.of(node), directory);
  }

  static boolean isSegment(Path file) {
    return SEGMENT.matcher(file.toString()).matches();
  }

  /// The batches before the first torn or corrupt one.
  public static List<RecordBatch> validBatches(byte[] segment) {
    List<RecordBatch> valid = new ArrayList<>();
    try {
      for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(segment)).batches()) {
        batch.ensureValid();
        valid.add(batch);
      }
    } catch (CorruptRecordException _) {
      // The rest of the file is unreadable.
    }
    return valid;
  }

  Copies filter(Predicate<Batch> keep) {
    Copies kept = new Copies();
    batches.stream().filter(keep).forEach(kept.batches::add);
    return kept;
  }

  Copies minus(Copies other) {
    return filter(batch -> !other.batches.contains(batch));
  }

  boolean contains(Batch batch) {
    return batches.contains(batch);
  }

  boolean isEmpty() {
    return batches.isEmpty();
  }

  long endOffset() {
    return batches.stream().mapToLong(batch -> batch.lastOffset + 1).max().orElse(0);
  }

  /// Whether every offset from `start` to below `end` is in a batch.
  boolean covers(TopicPartition partition, long start, long end) {
    String log = partition.toString();
    BitSet offsets = new BitSet();
    for (Batch batch : batches) {
      if (batch.log.equals(log)) {
        offsets.set(Math.toIntExact(batch.baseOffset), Math.toIntExact(batch.lastOffset + 1));
      }
    }
    return offsets.nextClearBit(Math.toIntExact(start)) >= end;
  }

  @Override
  public String toString() {
    return batches.size() + " batches" + (isEmpty() ? "" : ", first " + batches.iterator().next());
  }
}
