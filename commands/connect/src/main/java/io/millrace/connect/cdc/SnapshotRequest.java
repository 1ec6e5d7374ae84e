package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.cdc.plugin.CaptureKeys;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Table;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A request for an incremental snapshot, which is stored in the connector's configuration.
public final class SnapshotRequest {
  private SnapshotRequest() {}

  public static boolean isPending(Map<String, String> config, JsonNode offset) {
    String id = config.get(CaptureKeys.SNAPSHOT_ID);
    return offset.has(CaptureKeys.PENDING_TABLES)
        || (id != null && !id.equals(offset.path(CaptureKeys.SNAPSHOT_ID).asText()));
  }

  /// Debezium takes no snapshot when it resumes. Requests one of the tables without a topic, or of
  /// all if the earlier capture was removed during one.
  public static void onResume(
      Console console, RunningCapture running, Map<String, String> config, JsonNode offset) {
    Capture capture = running.capture().withConfig(config);
    if (capture.outbox()) {
      return;
    }
    List<Table> tables = new ArrayList<>();
    for (Table table : capture.tables()) {
      if (!offset.has(CaptureKeys.PENDING_TABLES) && running.records(List.of(table)) > 0) {
        continue;
      }
      if (capture.settings().hasPlugin()
          && running.database().supportsIncrementalSnapshot(table, capture.settings())) {
        tables.add(table);
      } else {
        console.note(
            "warning: "
                + table
                + " gets no snapshot, which needs a primary key of a tested type and Millrace's plug-in");
      }
    }
    if (!tables.isEmpty()) {
      add(config, offset, tables);
    }
    console.note(
        "Resuming"
            + (tables.isEmpty() ? "" : ", with a snapshot of " + tables)
            + ". Check the topics with: millrace cdc verify "
            + capture.name());
  }

  /// The new request includes the tables of an unfinished one.
  public static void add(Map<String, String> config, JsonNode offset, List<Table> tables) {
    String unfinished =
        isPending(config, offset) ? config.getOrDefault(CaptureKeys.SNAPSHOT_TABLES, "") : "";
    config.put(
        CaptureKeys.SNAPSHOT_TABLES,
        Stream.concat(
                unfinished.lines(), tables.stream().map(table -> Json.write(table.quoted("\""))))
            .distinct()
            .collect(Collectors.joining("\n")));
    config.put(CaptureKeys.SNAPSHOT_ID, UUID.randomUUID().toString());
  }
}
