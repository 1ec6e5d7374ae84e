package io.millrace.simulation.cluster;

import io.millrace.simulation.audit.InvariantBroken;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// The same offset and epoch mean the same batch, on every replica. Reads the files as Kafka's own
/// classes see them, past our log.
///
/// Of a compacted log that is true of each record: replicas compact by themselves, so that one has
/// records that another has no more.
public final class LogMatching {

  private static final Path ROOT = Path.of("/");
  private static final List<String> COMPACTED =
      List.of("__consumer_offsets-", "__transaction_state-");

  private record Place(String partition, long offset, int epoch) {}

  private record Found(String node, long checksum, long nextOffset) {}

  private LogMatching() {}

  /// Holds all logs of all machines against each other, at rest.
  public static void check(List<SimulatedNode> nodes) {
    check(nodes, List.of());
  }

  /// @param compacted further topics that may be compacted
  public static void check(List<SimulatedNode> nodes, List<String> compacted) {
    String unequal = unequalEnds(nodes, compacted);
    if (unequal != null) {
      throw new InvariantBroken(LogMatching.class, unequal);
    }
  }

  /// Whether all logs end at the same offsets, and so nothing is on its way to a follower; the rest
  /// is judged at once.
  public static boolean endsAreEqual(List<SimulatedNode> nodes, List<String> compacted) {
    return unequalEnds(nodes, compacted) == null;
  }

  private static @Nullable String unequalEnds(List<SimulatedNode> nodes, List<String> compacted) {
    Map<Place, Found> batches = new LinkedHashMap<>();
    Map<String, Found> ends = new LinkedHashMap<>();
    String unequal = null;
    for (SimulatedNode node : nodes) {
      Map<String, Found> own = new LinkedHashMap<>();
      for (Path file : node.machine().disk().filesBelow(ROOT)) {
        String folder = file.getName(1).toString();
        boolean replica = folder.matches(".+-\\d+") && !folder.startsWith("__cluster_metadata");
        if (replica && file.toString().endsWith(".log")) {
          boolean byRecord =
              Stream.concat(COMPACTED.stream(), compacted.stream()).anyMatch(folder::startsWith);
          check(node, folder, byRecord, node.machine().disk().peek(file), batches, own);
        }
      }
      for (Map.Entry<String, Found> entry : own.entrySet()) {
        Found end = entry.getValue();
        Found other = ends.putIfAbsent(entry.getKey(), end);
        if (unequal == null && other != null && other.nextOffset() != end.nextOffset()) {
          unequal =
              String.format(
                  "%s ends at %d on %s and at %d on %s",
                  entry.getKey(), other.nextOffset(), other.node(), end.nextOffset(), end.node());
        }
      }
    }
    return unequal;
  }

  private static void check(
      SimulatedNode node,
      String folder,
      boolean byRecord,
      byte[] content,
      Map<Place, Found> batches,
      Map<String, Found> ends) {
    for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(content)).batches()) {
      if (!batch.isValid()) {
        return;
      }
      Found found = new Found(node.name(), batch.checksum(), batch.nextOffset());
      if (byRecord) {
        for (Record record : batch) {
          long checksum = Objects.hash(record.key(), record.value());
          match(
              new Place(folder, record.offset(), batch.partitionLeaderEpoch()),
              new Found(node.name(), checksum, record.offset() + 1),
              batches);
        }
      } else {
        match(new Place(folder, batch.baseOffset(), batch.partitionLeaderEpoch()), found, batches);
      }
      ends.put(folder, found);
    }
  }

  private static void match(Place place, Found found, Map<Place, Found> known) {
    Found other = known.putIfAbsent(place, found);
    if (other != null
        && (other.checksum() != found.checksum() || other.nextOffset() != found.nextOffset())) {
      throw new InvariantBroken(
          LogMatching.class, place + " is one thing on " + other + ", another on " + found);
    }
  }
}
