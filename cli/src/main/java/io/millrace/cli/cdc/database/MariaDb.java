package io.millrace.cli.cdc.database;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.command.CommandFailure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/// MariaDB, captured from its binary log.
record MariaDb(Sql sql, String database) implements Database {
  private static final String QUOTE = "`";
  private static final List<String> PRIVILEGES =
      List.of("RELOAD", "REPLICATION SLAVE", "BINLOG MONITOR");

  /// Above the ids that administrators usually give to servers.
  private static final int MIN_SERVER_ID = 1 << 20;

  @Override
  public List<Table> tables() {
    List<Table> tables =
        sql
            .rows(
                """
                SELECT table_schema, table_name, coalesce(table_rows, -1) FROM information_schema.tables
                WHERE table_schema = ? AND table_type = 'BASE TABLE' ORDER BY 2
                """,
                database)
            .stream()
            .map(Table::of)
            .toList();
    if (tables.isEmpty()) {
      throw CommandFailure.failed(
          "the database " + database + " has no table that " + account() + " may read",
          "GRANT SELECT ON " + Table.quote(database, QUOTE) + ".* TO " + account() + ";");
    }
    return tables;
  }

  @Override
  public List<Finding> preflight(Capture capture) {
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
    checkPrivileges(findings);
    for (Table table : capture.tables()) {
      table.checkName(QUOTE).ifPresent(findings::add);
      String quoted = table.quoted(QUOTE);
      if (!sql.isPermitted("SELECT * FROM " + quoted + " LIMIT 0")) {
        findings.add(
            Finding.error(
                "permissions",
                account() + " may not read " + table,
                "GRANT SELECT ON " + quoted + " TO " + account() + ";"));
      } else if (capture.outbox()) {
        findings.addAll(OutboxColumns.check(sql, table, QUOTE));
      } else if (sql.rows("SHOW KEYS FROM " + quoted + " WHERE Key_name = 'PRIMARY'").isEmpty()) {
        findings.add(
            Finding.warning(
                "primary_key",
                table + " has no primary key, so its records may have no key",
                "-- ALTER TABLE " + quoted + " ADD PRIMARY KEY (...);"));
      }
    }
    return findings;
  }

  /// A disabled log and a missing privilege have their own checks.
  private Optional<Finding> checkFilter() {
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

  @Override
  public Map<String, String> connectorProperties(Capture capture) {
    return Map.of(
        "database.include.list",
        Table.pattern(capture.tables().getFirst().schema()),
        "database.server.id",
        String.valueOf(ThreadLocalRandom.current().nextInt(MIN_SERVER_ID, Integer.MAX_VALUE)),
        "include.schema.changes",
        "false",
        // The default, a signed long, would overflow.
        "bigint.unsigned.handling.mode",
        "precise",
        "schema.history.internal.kafka.topic",
        capture.name() + ".schema-history",
        "schema.history.internal.store.only.captured.databases.ddl",
        "true");
  }

  @Override
  public Lag lag(Map<String, String> config, JsonNode offset) {
    Optional<Finding> excluded = checkFilter().filter(Finding::isError);
    if (!database.isEmpty() && excluded.isPresent()) {
      return Lag.unknown(excluded.get().text());
    }
    if (offset.isEmpty()) {
      return Lag.unknown(null);
    }
    String file = offset.path("file").asText();
    List<Sql.Row> unread =
        sql.rows("SHOW BINARY LOGS").stream().dropWhile(log -> !log.text(0).equals(file)).toList();
    if (unread.isEmpty()) {
      return Lag.unknown(
          "the binary log " + file + " was purged: run cdc remove --drop-offsets, then cdc add");
    }
    long behind = unread.stream().mapToLong(log -> log.number(1)).sum() - position(file, offset);
    if (behind <= 0 || variable("gtid_binlog_pos").equals(offset.path("gtids").asText(null))) {
      return new Lag(0L, 0L, null, null);
    }
    long seconds = offset.path("ts_sec").asLong();
    return new Lag(
        seconds == 0
            ? null
            : Math.max(0, sql.row("SELECT unix_timestamp()").number(0) - seconds) * 1_000,
        behind,
        null,
        null);
  }

  /// After a row, the offset is the start of its transaction, until the server's next heartbeat. A
  /// short transaction counts as read, or an idle connector would appear to fall behind.
  private long position(String file, JsonNode offset) {
    long start = offset.path("pos").asLong();
    if (!offset.has("row")) {
      return start;
    }
    return sql
        .rows("SHOW BINLOG EVENTS IN " + Table.quote(file, "'") + " FROM " + start + " LIMIT 100")
        .stream()
        .filter(event -> event.text(2).equals("Xid"))
        .mapToLong(commit -> commit.number(4))
        .findFirst()
        .orElse(start);
  }

  private String variable(String name) {
    return sql.row(
            "SELECT variable_value FROM information_schema.global_variables WHERE variable_name = ?",
            name)
        .text(0);
  }

  private String account() {
    String account = sql.row("SELECT current_user()").text(0);
    int at = account.lastIndexOf('@');
    return Table.quote(account.substring(0, at), QUOTE)
        + "@"
        + Table.quote(account.substring(at + 1), QUOTE);
  }

  @Override
  public void close() {
    sql.close();
  }
}
