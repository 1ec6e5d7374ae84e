package io.millrace.connect.cdc.database;

import java.util.Optional;

/// The databases that MariaDB writes to its binary log, as comma-separated lists. Only a restart
/// changes them.
///
/// @param ignored has no effect unless `included` is empty
record BinlogFilter(String included, String ignored) {
  Optional<Finding> check(String database) {
    if (included.isEmpty() && ignored.isEmpty()) {
      return Optional.empty();
    }
    String option = included.isEmpty() ? "binlog_ignore_db" : "binlog_do_db";
    boolean logged =
        included.isEmpty() ? !contains(ignored, database) : contains(included, database);
    String fix = "-- Remove " + option + " from my.cnf, then restart MariaDB.";
    // Rows are filtered by their table's database, but statements by the session's.
    return Optional.of(
        logged
            ? Finding.warning(
                option,
                option + " can omit a schema change unless its session has run USE " + database,
                fix)
            : Finding.error(
                option, option + " excludes " + database + " from the binary log", fix));
  }

  private static boolean contains(String list, String database) {
    return ("," + list + ",").contains("," + database + ",");
  }
}
