package io.millrace.connect.cdc;

import static io.millrace.metadata.json.PlainJson.JSON;

import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Column;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.Finding;
import io.millrace.connect.cdc.database.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The definition of a table at its last snapshot, stored in the connector's configuration. DDL can
/// change rows without events, so `cdc status` compares it with the current definition.
///
/// @param columns a hash of the type, by a hash of the name
/// @param warnings hashes of the findings that the user has seen
public record Baseline(
    Map<Integer, Integer> columns, List<String> partitions, List<Integer> warnings) {

  public static Baseline of(Database database, Capture capture, Table table) {
    Map<Integer, Integer> columns = new TreeMap<>();
    database
        .columns(table, capture.settings())
        .forEach(column -> columns.put(column.name().hashCode(), signature(column)));
    return new Baseline(
        columns,
        database.partitions(table),
        database.check(capture, table).stream().map(finding -> finding.text().hashCode()).toList());
  }

  /// Omits the length of a varchar, which changes no value.
  private static int signature(Column column) {
    return (column.type().replaceFirst("^(character varying|varchar)\\(\\d+\\)", "text")
            + column.keyPart())
        .hashCode();
  }

  private static String key(Table table) {
    return table.topic("millrace.baseline");
  }

  public void store(Table table, Map<String, String> config) {
    config.put(key(table), JSON.valueToTree(this).toString());
  }

  /// Empty for a capture of an earlier release.
  static Optional<Baseline> load(Capture capture, Table table) throws IOException {
    String stored = capture.settings().get(key(table));
    return stored.isEmpty()
        ? Optional.empty()
        : Optional.of(JSON.readValue(stored, Baseline.class));
  }

  /// The changes since this baseline after which the topic may differ from the table.
  List<String> changes(Database database, Capture capture, Table table, List<Finding> findings) {
    List<String> changes = new ArrayList<>();
    // The first large value is no schema change, and consumers can restore the omitted values.
    findings.stream()
        .filter(finding ->
            !finding.check().equals("toast") && !warnings.contains(finding.text().hashCode()))
        .forEach(finding -> changes.add(finding.text()));
    List<Column> current = database.columns(table, capture.settings());
    boolean lostColumn =
        !current.stream()
            .map(column -> column.name().hashCode())
            .toList()
            .containsAll(columns.keySet());
    for (Column column : current) {
      Integer before = columns.get(column.name().hashCode());
      if (capture.settings().includes(table, column)
          && (before == null ? column.filled() || lostColumn : before != signature(column))) {
        changes.add(
            table
                + "."
                + column.name()
                + (before == null ? " was added or renamed" : " was altered")
                + " without events for the existing rows");
      }
    }
    List<String> present = database.partitions(table);
    if (!present.containsAll(partitions)) {
      changes.add(
          "a partition of "
              + table
              + " was detached, dropped, truncated or rewritten, which produces no events");
    } else if (present.stream()
        .anyMatch(partition ->
            !partitions.contains(partition) && database.wasAttachedWithRows(partition))) {
      changes.add("a partition was attached to " + table + " without events for its rows");
    }
    return changes;
  }
}
