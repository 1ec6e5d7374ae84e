package io.millrace.linking.state;

import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/// Numbers the changes of one broker's partitions in a link, so that a periodic caller gets only
/// the rows that differ from its copy. RPOs are rounded up to a second, or every row would differ.
public final class PartitionChanges {
  private static final long RPO_STEP_MS = 1_000;

  /// @param session with `version`, from the last response; empty at first
  public record Since(String name, String session, long version) {}

  /// @param full whether the rows replace the caller's copy
  public record Delta(
      String session, long version, boolean full, List<LinkedPartitionStatus> rows) {
    public static Delta of(List<LinkedPartitionStatus> all) {
      return new Delta("", 0, true, all);
    }
  }

  /// The caller's copy. Immutable.
  public record Snapshot(
      String session, long version, Map<TopicPartition, LinkedPartitionStatus> rows) {
    public static final Snapshot EMPTY = new Snapshot("", 0, Map.of());

    public Snapshot apply(Delta delta) {
      if (!delta.full && delta.rows.isEmpty()) {
        return this;
      }
      Map<TopicPartition, LinkedPartitionStatus> next =
          new LinkedHashMap<>(delta.full ? Map.of() : rows);
      delta.rows.forEach(row -> next.put(row.id(), row));
      return new Snapshot(delta.session, delta.version, next);
    }
  }

  private record Versioned(LinkedPartitionStatus row, long version) {}

  private final String session;
  private final Map<TopicPartition, Versioned> rows = new LinkedHashMap<>();
  private long version;
  private long lastRemoval;

  /// @param session unique among all instances
  public PartitionChanges(String session) {
    this.session = session;
  }

  public Delta since(Since known, List<LinkedPartitionStatus> current) {
    version++;
    for (LinkedPartitionStatus exact : current) {
      LinkedPartitionStatus row = rounded(exact);
      rows.compute(
          row.id(),
          (_, old) -> old != null && old.row.equals(row) ? old : new Versioned(row, version));
    }
    if (rows.size() > current.size()) {
      rows.keySet()
          .retainAll(current.stream().map(LinkedPartitionStatus::id).collect(Collectors.toSet()));
      lastRemoval = version;
    }
    boolean full = !session.equals(known.session) || known.version < lastRemoval;
    return new Delta(
        session,
        version,
        full,
        rows.values().stream()
            .filter(it -> full || it.version > known.version)
            .map(Versioned::row)
            .toList());
  }

  private static LinkedPartitionStatus rounded(LinkedPartitionStatus row) {
    return row.rpoMs() instanceof Long rpoMs
        ? new LinkedPartitionStatus(
            row.topic(),
            row.partition(),
            row.endOffset(),
            row.switchOffset(),
            row.lag(),
            (rpoMs / RPO_STEP_MS + 1) * RPO_STEP_MS,
            row.writable(),
            row.drained(),
            row.verified(),
            row.error(),
            row.sourceEndOffset(),
            row.startOffset(),
            row.lastLeaderEpoch(),
            row.compactedBelow())
        : row;
  }
}
