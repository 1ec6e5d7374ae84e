package io.millrace.cli.cdc.plugin;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/// Presents a snapshot request to Debezium as an unfinished incremental snapshot in its offset.
///
/// Unlike a signal, this needs no table or topic, cannot be lost in a crash, and reads the first
/// chunk on the streaming thread instead of concurrently with it.
record SnapshotRequestContext(SourceTaskContext context, Map<String, String> configs)
    implements SourceTaskContext, OffsetStorageReader {
  private static final String REQUEST = "incremental_snapshot_correlation_id";
  private static final String TABLE_FIELD = "\"" + CaptureKeys.PENDING_TABLES + "_id\":";

  @Override
  public <T> @Nullable Map<String, Object> offset(Map<String, T> partition) {
    Map<String, Object> stored = context.offsetStorageReader().offset(partition);
    return stored == null ? null : withRequest(stored, configs);
  }

  static Map<String, Object> withRequest(Map<String, Object> stored, Map<String, String> config) {
    String id = config.get(CaptureKeys.SNAPSHOT_ID);
    if (id == null || CaptureSession.isInInitialSnapshot(stored)) {
      return stored;
    }
    List<String> tables = config.getOrDefault(CaptureKeys.SNAPSHOT_TABLES, "").lines().toList();
    Map<String, Object> offset = new HashMap<>(stored);
    if (!id.equals(stored.get(CaptureKeys.SNAPSHOT_ID))) {
      offset.keySet().removeIf(key -> key.startsWith("incremental_snapshot_"));
    } else if (id.equals(stored.get(REQUEST))
        && stored.get(CaptureKeys.PENDING_TABLES) instanceof String pending) {
      // Debezium stores the names without quotes, and cannot parse all of them again.
      int remaining = pending.split(TABLE_FIELD, -1).length - 1;
      tables = tables.subList(Math.max(0, tables.size() - remaining), tables.size());
    } else {
      return stored;
    }
    // With this marker, Debezium would omit the snapshot's progress from later offsets.
    offset.remove("snapshot");
    offset.put(REQUEST, id);
    offset.put(
        CaptureKeys.PENDING_TABLES,
        tables.stream()
            .map(table ->
                "{%s%s,\"%s_correlation_id\":\"%s\"}"
                    .formatted(TABLE_FIELD, table, CaptureKeys.PENDING_TABLES, id))
            .collect(Collectors.joining(",", "[", "]")));
    return offset;
  }

  @Override
  public <T> Map<Map<String, T>, Map<String, Object>> offsets(
      Collection<Map<String, T>> partitions) {
    Map<Map<String, T>, Map<String, Object>> offsets = new HashMap<>();
    partitions.forEach(partition -> offsets.put(partition, offset(partition)));
    return offsets;
  }

  @Override
  public OffsetStorageReader offsetStorageReader() {
    return this;
  }

  @Override
  public PluginMetrics pluginMetrics() {
    return context.pluginMetrics();
  }
}
