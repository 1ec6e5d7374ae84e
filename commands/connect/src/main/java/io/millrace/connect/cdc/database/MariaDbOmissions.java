package io.millrace.connect.cdc.database;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds changes that the binary log omits, or that Debezium reads wrongly.
record MariaDbOmissions(Sql sql, Capture capture, Table table) {

  private static final Pattern CASCADE =
      Pattern.compile(
          "(?m)^\\s*CONSTRAINT (.+?) FOREIGN KEY .*?(ON (?:DELETE|UPDATE) (?:CASCADE|SET NULL))");

  /// Debezium publishes an XA transaction when it is prepared.
  static Optional<Finding> checkXa(Sql sql) {
    return sql.row("SHOW GLOBAL STATUS LIKE 'Com_xa_prepare'").number(1) == 0
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                "xa",
                "this server runs XA transactions, which are published even if they roll back after XA PREPARE",
                Finding.VERIFY));
  }

  List<Finding> find() {
    List<Column> columns = MariaDbTypes.columns(sql, table, capture.settings());
    List<Finding> findings = new ArrayList<>(capture.checkTypes(table, columns));
    for (Column column : columns) {
      if (column.type().matches("inet[46]")) {
        findings.add(
            Finding.error(
                "column_type",
                "Debezium cannot parse the definition of "
                    + table
                    + ": "
                    + column.name()
                    + " is "
                    + column.type(),
                "-- Change the column to varchar(45), or omit the table."));
      } else if (column.type().equals("uuid") && !capture.settings().hasPlugin()) {
        findings.add(
            Finding.warning(
                "column_type",
                "without Millrace's plug-in, values of "
                    + table
                    + "."
                    + column.name()
                    + " that end in 00 are wrong",
                Finding.VERIFY));
      }
    }
    Sql.Row kind =
        sql.row(
            "SELECT engine, table_type FROM information_schema.tables WHERE table_schema = ? AND table_name = ?",
            table.schema(),
            table.name());
    if (!kind.columns().equals(List.of("InnoDB", "BASE TABLE"))) {
      findings.add(
          Finding.warning(
              "table_kind",
              table + " is an untested kind of table: " + String.join(", ", kind.columns()),
              "-- Use InnoDB, without system versioning."));
    }
    // information_schema hides constraints from a user who may only read.
    String definition = sql.row("SHOW CREATE TABLE " + table.quoted("`")).text(1);
    if (!capture.outbox()) {
      CASCADE
          .matcher(definition)
          .results()
          .forEach(key ->
              findings.add(
                  Finding.warning(
                      "cascade",
                      "the binary log omits the changes that "
                          + key.group(2)
                          + " of "
                          + key.group(1)
                          + " makes in "
                          + table,
                      Finding.VERIFY)));
      if (definition.contains("\n PARTITION BY ")) {
        findings.add(
            Finding.warning(
                "table_kind",
                table
                    + " is partitioned: dropping, truncating or exchanging a partition produces no events",
                Finding.VERIFY));
      }
    }
    return findings;
  }
}
