package io.millrace.connect.cdc;

import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.Finding;
import io.millrace.connect.cdc.database.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Repeats the preflight for an existing capture.
///
/// @param problems errors, and changes since the last snapshot, each with its repair
public record SchemaCheck(List<Finding> findings, List<String> problems) {
  /// The connector property with patterns for the schemas that were selected as `SCHEMA.*`.
  public static final String WHOLE_SCHEMAS = "millrace.schemas";

  public static final SchemaCheck NONE = new SchemaCheck(List.of(), List.of());

  public static SchemaCheck run(Database database, Capture capture) throws IOException {
    List<Finding> findings = new ArrayList<>(database.checkLog());
    List<String> problems = new ArrayList<>();
    capture
        .missingTables()
        .forEach(table -> problems.add("the captured table " + table + " no longer exists"));
    for (Table table : capture.tables()) {
      List<Finding> ofTable = database.check(capture, table);
      findings.addAll(ofTable);
      Baseline.load(capture, table)
          .map(baseline -> baseline.changes(database, capture, table, ofTable))
          .filter(changes -> !changes.isEmpty() && ofTable.stream().noneMatch(Finding::isError))
          .ifPresent(changes ->
              problems.add(
                  String.join(", and ", changes) + ": run " + capture.snapshotCommand(table)));
    }
    findings.stream().filter(Finding::isError).forEach(error -> problems.add(error.text()));
    List<String> schemas = List.of(capture.settings().get(WHOLE_SCHEMAS).split(","));
    for (Table table : database.tables()) {
      if (schemas.contains(Table.pattern(table.schema())) && !capture.settings().includes(table)) {
        findings.add(
            Finding.warning(
                "new_table",
                table + " was created later, and is not captured",
                "-- " + capture.snapshotCommand(table) + " --add"));
      }
    }
    if (!capture.settings().hasPlugin()) {
      findings.add(
          Finding.warning(
              "plugin",
              PluginConfig.MISSING,
              "-- On a worker of this version, run cdc remove --keep-slot, then cdc add --resume."));
    }
    return new SchemaCheck(findings, problems);
  }
}
