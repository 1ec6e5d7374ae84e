package io.millrace.connect.cdc.database;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Checks the columns that Debezium's outbox event router reads.
final class OutboxColumns {
  static final List<String> REQUIRED = List.of("id", "aggregatetype", "aggregateid", "payload");

  private OutboxColumns() {}

  static List<Finding> check(Sql sql, Table table, String quoteMark) {
    Map<String, String> types = sql.columns(table);
    List<Finding> findings = new ArrayList<>();
    for (String column : REQUIRED) {
      String type = types.get(column);
      if (type == null) {
        findings.add(
            Finding.error(
                "outbox",
                "the outbox " + table + " has no column " + column,
                "ALTER TABLE " + table.quoted(quoteMark) + " ADD COLUMN " + column + " text;"));
      } else if (type.matches("bytea|.*blob|.*binary")) {
        findings.add(
            Finding.error(
                "outbox",
                "the column " + column + " of " + table + " is binary",
                "-- Use a text or JSON column, or configure a converter with millrace connect create."));
      }
    }
    return findings;
  }
}
