package io.millrace.connect.cdc.database;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks that the binary log has all changes of the tables, and that the user may read both.
record MariaDbPreflight(Sql sql, String database) {
  private static final String QUOTE = "`";
  private static final List<String> PRIVILEGES =
      List.of("RELOAD", "REPLICATION SLAVE", "BINLOG MONITOR");

  List<Finding> run(Capture capture) {
    if (!sql.row("SELECT version()").text(0).contains("MariaDB")) {
      return List.of(
          Finding.error(
              "server",
              "the server is not MariaDB",
              "-- For MySQL, use Debezium's connector with millrace connect create."));
    }
    List<Finding> findings = checkLog();
    checkPrivileges(findings);
    capture.tables().forEach(table -> findings.addAll(checkTable(capture, table)));
    return findings;
  }

  List<Finding> checkLog() {
    List<Finding> findings = new ArrayList<>();
    if (!variable("log_bin").equals("ON")) {
      findings.add(
          Finding.error(
              "log_bin",
              "the binary log is disabled",
              "-- Add log_bin under [mariadbd] in my.cnf, then restart MariaDB."));
    }
    checkVariable("binlog_format", "ROW", findings);
    checkVariable("binlog_row_image", "FULL", findings);
    checkVariable("log_bin_compress", "OFF", findings);
    checkFilter().ifPresent(findings::add);
    if (!variable("gtid_slave_pos").isEmpty() && !variable("log_slave_updates").equals("ON")) {
      findings.add(
          Finding.warning(
              "log_slave_updates",
              "this server is or was a replica, and its binary log omits replicated changes",
              "-- Add log_slave_updates under [mariadbd] in my.cnf, then restart MariaDB."));
    }
    MariaDbOmissions.checkXa(sql).ifPresent(findings::add);
    return findings;
  }

  List<Finding> checkTable(Capture capture, Table table) {
    List<Finding> findings = new ArrayList<>();
    table.checkName(QUOTE).ifPresent(findings::add);
    String quoted = table.quoted(QUOTE);
    if (!sql.isPermitted("SELECT * FROM " + quoted + " LIMIT 0")) {
      findings.add(
          Finding.error(
              "permissions",
              account() + " may not read " + table,
              "GRANT SELECT ON " + quoted + " TO " + account() + ";"));
      return findings;
    }
    if (capture.outbox()) {
      findings.addAll(OutboxColumns.check(sql, table, QUOTE));
    } else if (sql.rows("SHOW KEYS FROM " + quoted + " WHERE Key_name = 'PRIMARY'").isEmpty()) {
      findings.add(
          Finding.warning(
              "primary_key",
              table + " has no primary key, so its records may have no key",
              "-- ALTER TABLE " + quoted + " ADD PRIMARY KEY (...);"));
    }
    findings.addAll(new MariaDbOmissions(sql, capture, table).find());
    return findings;
  }

  /// A disabled log and a missing privilege have their own checks.
  Optional<Finding> checkFilter() {
    String query = "SHOW MASTER STATUS";
    return sql.isPermitted(query)
        ? sql.rows(query).stream()
            .findFirst()
            .flatMap(row -> new BinlogFilter(row.text(2), row.text(3)).check(database))
        : Optional.empty();
  }

  private void checkVariable(String name, String required, List<Finding> findings) {
    String actual = variable(name);
    if (!actual.equals(required)) {
      findings.add(
          Finding.error(
              name,
              name + " is " + actual + ", not " + required,
              "SET GLOBAL "
                  + name
                  + " = '"
                  + required
                  + "'; -- also in my.cnf; then reconnect all applications"));
    }
  }

  /// Unlike `information_schema`, SHOW GRANTS includes the active role.
  private void checkPrivileges(List<Finding> findings) {
    Set<String> granted = new HashSet<>();
    for (Sql.Row row : sql.rows("SHOW GRANTS")) {
      int end = row.text(0).indexOf(" ON *.* TO ");
      if (end > 0) {
        granted.addAll(List.of(row.text(0).substring("GRANT ".length(), end).split(", ")));
      }
    }
    String missing =
        PRIVILEGES.stream()
            .filter(each -> !granted.contains(each))
            .collect(Collectors.joining(", "));
    if (!missing.isEmpty() && !granted.contains("ALL PRIVILEGES")) {
      findings.add(
          Finding.error(
              "permissions",
              account() + " lacks " + missing,
              "GRANT " + missing + " ON *.* TO " + account() + ";"));
    }
  }

  String variable(String name) {
    return sql.row(
            "SELECT variable_value FROM information_schema.global_variables WHERE variable_name = ?",
            name)
        .text(0);
  }

  String account() {
    String account = sql.row("SELECT current_user()").text(0);
    int at = account.lastIndexOf('@');
    return Table.quote(account.substring(0, at), QUOTE)
        + "@"
        + Table.quote(account.substring(at + 1), QUOTE);
  }
}
