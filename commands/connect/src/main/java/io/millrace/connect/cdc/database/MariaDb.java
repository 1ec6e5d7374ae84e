package io.millrace.connect.cdc.database;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.cdc.plugin.CaptureKeys;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/// MariaDB, captured from its binary log.
record MariaDb(Sql sql, String database) implements Database {
  private static final String QUOTE = "`";
  private static final Duration XA_TIMEOUT = Duration.ofSeconds(10);

  /// Above the ids that administrators usually give to servers.
  private static final int MIN_SERVER_ID = 1 << 20;

  @Override
  public List<Table> tables() {
    List<Table> tables =
        sql
            .rows(
                """
                SELECT table_schema, table_name, coalesce(table_rows, -1) FROM information_schema.tables
                WHERE table_schema = ? AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY 2
                """,
                database)
            .stream()
            .map(Table::of)
            .toList();
    if (tables.isEmpty()) {
      throw CommandFailure.failed(
          "the database " + database + " has no table that " + checks().account() + " may read",
          "GRANT SELECT ON " + Table.quote(database, QUOTE) + ".* TO " + checks().account() + ";");
    }
    return tables;
  }

  private MariaDbPreflight checks() {
    return new MariaDbPreflight(sql, database);
  }

  @Override
  public List<Finding> preflight(Capture capture) {
    return checks().run(capture);
  }

  @Override
  public List<Finding> check(Capture capture, Table table) {
    return checks().checkTable(capture, table);
  }

  @Override
  public List<Finding> checkLog() {
    return checks().checkLog();
  }

  @Override
  public List<Column> columns(Table table, CaptureSettings settings) {
    return MariaDbTypes.columns(sql, table, settings);
  }

  @Override
  public List<String> partitions(Table table) {
    return sql
        .rows(
            "SELECT md5(partition_name) FROM information_schema.partitions WHERE table_schema = ? AND table_name = ? AND partition_name IS NOT NULL",
            table.schema(),
            table.name())
        .stream()
        .map(row -> row.text(0))
        .toList();
  }

  @Override
  public void scan(Table table, List<String> expressions, RowHandler handler) throws IOException {
    sql.rows("SET time_zone = '+00:00', sql_mode = '', sql_select_limit = 18446744073709551615");
    sql.rows("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    sql.scan(
        "SELECT "
            + (expressions.isEmpty() ? "1" : String.join(", ", expressions))
            + " FROM "
            + table.quoted(QUOTE),
        handler);
  }

  @Override
  public void awaitVisibleCommits() throws IOException, InterruptedException {
    List<Sql.Row> prepared = sql.rows("XA RECOVER");
    if (!Poll.until(XA_TIMEOUT, () -> Collections.disjoint(prepared, sql.rows("XA RECOVER")))) {
      throw CommandFailure.failed(
          "an XA transaction stays prepared: its rows are published, but not yet in the tables",
          "see XA RECOVER, and commit it or roll it back");
    }
  }

  @Override
  public Predicate<JsonNode> logEnd() {
    return new BinlogEnd(sql);
  }

  @Override
  public Optional<String> divergence(JsonNode offset) {
    if (offset.isEmpty()) {
      return Optional.empty();
    }
    if (offset.has(CaptureKeys.SERVER)
        && !offset.path(CaptureKeys.SERVER).asText().equals(checks().variable("server_id"))) {
      return Optional.of("the connector's offset belongs to another server");
    }
    String file = offset.path("file").asText();
    List<Sql.Row> unread = logsFrom(file);
    if (unread.isEmpty()) {
      return Optional.of("the binary log " + file + " was purged");
    }
    return offset.path("pos").asLong() > unread.getFirst().number(1)
        ? Optional.of("the database was restored to an earlier state")
        : Optional.empty();
  }

  private List<Sql.Row> logsFrom(String file) {
    return sql.rows("SHOW BINARY LOGS").stream()
        .dropWhile(log -> !log.text(0).equals(file))
        .toList();
  }

  @Override
  public Duration uptime() {
    return Duration.ofSeconds(sql.row("SHOW GLOBAL STATUS LIKE 'Uptime'").number(1) + 1);
  }

  @Override
  public String position(JsonNode offset) {
    return BinlogEnd.position(offset);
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
        // Any table of the server may have a definition that Debezium cannot parse. If a captured
        // one does, its next row with other columns fails the task.
        "schema.history.internal.skip.unparseable.ddl",
        "true",
        "schema.history.internal.store.only.captured.databases.ddl",
        "true");
  }

  @Override
  public Lag lag(Map<String, String> config, JsonNode offset) {
    Optional<Finding> excluded = checks().checkFilter().filter(Finding::isError);
    if (!database.isEmpty() && excluded.isPresent()) {
      return Lag.unknown(excluded.get().text());
    }
    if (offset.isEmpty()) {
      return Lag.unknown(null);
    }
    Optional<String> divergence = divergence(offset);
    if (divergence.isPresent()) {
      return Lag.unknown(
          divergence.get() + ": " + CaptureKeys.repair(config.getOrDefault("name", "NAME")));
    }
    String file = offset.path("file").asText();
    long behind =
        logsFrom(file).stream().mapToLong(log -> log.number(1)).sum() - position(file, offset);
    if (behind <= 0
        || checks().variable("gtid_binlog_pos").equals(offset.path("gtids").asText(null))) {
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

  @Override
  public void close() {
    sql.close();
  }
}
