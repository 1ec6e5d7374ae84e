package io.millrace.connect.cdc.database;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.cdc.plugin.CaptureKeys;
import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// PostgreSQL, captured through a publication and a logical replication slot.
public final class Postgres implements Database {

  private static final String EMIT_MESSAGE = "SELECT pg_logical_emit_message(true, 'millrace', '')";

  private final Sql sql;

  Postgres(Sql sql) {
    this.sql = sql;
  }

  /// The slot of a connector.
  public static String slot(Map<String, String> config) {
    return config.getOrDefault("slot.name", "debezium");
  }

  public static String dropSlotStatement(String slot) {
    return "SELECT pg_drop_replication_slot(" + Table.quote(slot, "'") + ");";
  }

  @Override
  public List<Table> tables() {
    return sql
        .rows(
            """
            SELECT nspname, relname, reltuples::bigint
            FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relkind IN ('r', 'p') AND NOT relispartition
              AND nspname !~ '^pg_' AND nspname <> 'information_schema'
            ORDER BY 1, 2
            """)
        .stream()
        .map(Table::of)
        .toList();
  }

  @Override
  public List<Finding> preflight(Capture capture) {
    return new PostgresPreflight(sql, capture).run();
  }

  @Override
  public List<Finding> check(Capture capture, Table table) {
    return new PostgresPreflight(sql, capture).checkTable(table);
  }

  @Override
  public List<Column> columns(Table table, CaptureSettings settings) {
    return PostgresTypes.columns(sql, table, settings);
  }

  @Override
  public List<String> partitions(Table table) {
    return sql
        .rows(
            "SELECT pg_relation_filenode(relid) FROM pg_partition_tree(?::regclass) WHERE isleaf",
            table.quoted("\""))
        .stream()
        .map(row -> row.text(0))
        .toList();
  }

  /// With any other replica identity, an update omits the large values that it does not change. A
  /// partition does not inherit its table's.
  @Override
  public boolean logsWholeRows(Table table) {
    return sql.row(
            "SELECT relreplident = 'f' AND relkind = 'r' FROM pg_class WHERE oid = ?::regclass",
            table.quoted("\""))
        .flag(0);
  }

  /// Looks for rows that are older than the link to the parent. Without the permission to read
  /// them, tests whether the partition itself is older.
  @Override
  public boolean wasAttachedWithRows(String partition) {
    return sql
        .rows(
            """
            SELECT c.oid::regclass, has_table_privilege(c.oid, 'SELECT'), i.xmin, NOT i.xmin = t.xmin
            FROM pg_class c JOIN pg_inherits i ON inhrelid = c.oid JOIN pg_type t ON t.oid = reltype
            WHERE relfilenode::text = ? AND pg_relation_size(c.oid) > 0
            """,
            partition)
        .stream()
        .anyMatch(row ->
            row.flag(1)
                ? sql.row(
                        "SELECT bool_or(age(created) >= age(?::text::xid)) FROM (SELECT xmin AS created FROM "
                            + row.text(0)
                            + " LIMIT 10000) sample",
                        row.text(2))
                    .flag(0)
                : row.flag(3));
  }

  @Override
  public void scan(Table table, List<String> expressions, RowHandler handler) throws IOException {
    // A policy then fails the query, instead of hiding rows whose keys would be deleted.
    sql.rows("SET row_security = off; SET extra_float_digits = 3");
    String only = partitions(table).isEmpty() ? "ONLY " : "";
    sql.scan(
        "SELECT "
            + String.join(", ", expressions)
            + " FROM "
            + only
            + table.quoted("\"")
            + " captured",
        handler);
  }

  /// This commit waits for synchronous standbys, behind all earlier ones.
  @Override
  public void awaitVisibleCommits() {
    sql.rows(EMIT_MESSAGE);
  }

  @Override
  public Predicate<JsonNode> logEnd() {
    long end = sql.row(EMIT_MESSAGE + " - '0/0'").number(0);
    return offset -> offset.path("lsn_commit").asLong() >= end;
  }

  @Override
  public Optional<String> divergence(JsonNode offset) {
    if (offset.has(CaptureKeys.SERVER)
        && !offset
            .path(CaptureKeys.SERVER)
            .asText()
            .equals(sql.row(CaptureKeys.POSTGRES_SERVER_QUERY).text(0))) {
      return Optional.of("the connector's offset belongs to another server");
    }
    return offset.path("lsn").asLong()
            > sql.row("SELECT pg_current_wal_insert_lsn() - '0/0'").number(0)
        ? Optional.of("the database was restored to an earlier state")
        : Optional.empty();
  }

  @Override
  public Duration uptime() {
    return Duration.ofSeconds(
        sql.row("SELECT ceil(extract(epoch FROM now() - pg_postmaster_start_time()))::bigint")
            .number(0));
  }

  @Override
  public String position(JsonNode offset) {
    return offset.path("lsn").asText();
  }

  @Override
  public Map<String, String> connectorProperties(Capture capture) {
    return Map.of(
        "plugin.name",
        "pgoutput",
        "slot.name",
        Capture.slot(capture.name()),
        "publication.name",
        Capture.slot(capture.name()),
        "publication.autocreate.mode",
        "disabled",
        // While the captured tables are idle, only these messages let the slot release WAL.
        "heartbeat.action.query",
        EMIT_MESSAGE,
        "message.prefix.exclude.list",
        ".*");
  }

  @Override
  public Runnable prepare(Capture capture) {
    String publication = capture.publication();
    if (!sql.rows("SELECT 1 FROM pg_publication WHERE pubname = ?", publication).isEmpty()) {
      for (Table table : capture.tables()) {
        String add =
            "ALTER PUBLICATION " + publication + " ADD TABLE ONLY " + table.quoted("\"") + ";";
        if (!published(publication).contains(table.toString()) && !sql.isPermitted(add)) {
          throw CommandFailure.failed(
              publication + " does not publish " + table, "its owner can run: " + add);
        }
      }
      return () -> {};
    }
    sql.rows(PostgresPreflight.createPublication(capture));
    return () -> sql.isPermitted("DROP PUBLICATION " + publication);
  }

  @Override
  public Lag lag(Map<String, String> config, JsonNode offset) {
    List<Sql.Row> slots =
        sql.rows(
            """
            SELECT active, wal_status, pg_current_wal_lsn() - confirmed_flush_lsn,
              pg_current_wal_lsn() - restart_lsn, (extract(epoch FROM now()) * 1000)::bigint
            FROM pg_replication_slots WHERE slot_name = ?
            """,
            slot(config));
    if (slots.isEmpty()) {
      return Lag.unknown(
          offset.isEmpty()
              ? null
              : "the slot "
                  + slot(config)
                  + " of the stored offsets does not exist"
                  + repair(config));
    }
    Sql.Row slot = slots.getFirst();
    if (slot.text(1).equals("lost")) {
      return Lag.unknown("the slot has lost required WAL" + repair(config));
    }
    Optional<String> divergence = divergence(offset);
    if (divergence.isPresent()) {
      return Lag.unknown(divergence.get() + repair(config));
    }
    return new Lag(
        offset.has("ts_usec")
            ? Math.max(0, slot.number(4) - offset.path("ts_usec").asLong() / 1_000)
            : null,
        slot.text(2).isEmpty() ? null : Math.max(0, slot.number(2)),
        slot.text(3).isEmpty() ? null : Math.max(0, slot.number(3)),
        slot.flag(0) || offset.isEmpty() || offset.has("snapshot")
            ? checkPublished(config)
            : "no connector is reading the slot");
  }

  /// A publication refers to a table by its oid, and Debezium by its name. After a migration has
  /// renamed or replaced the table, the connector keeps running without its changes.
  private @Nullable String checkPublished(Map<String, String> config) {
    String publication = config.get("publication.name");
    if (publication == null) {
      return null;
    }
    if (!sql.rows(
            "SELECT 1 FROM pg_publication WHERE pubname = ? AND NOT (pubinsert AND pubupdate AND pubdelete)",
            publication)
        .isEmpty()) {
      return "%1$s omits some types of changes: run ALTER PUBLICATION %1$s SET (publish = 'insert, update, delete, truncate'), then cdc snapshot"
          .formatted(publication);
    }
    List<String> published = published(publication);
    List<String> missing =
        Stream.of(config.getOrDefault(Table.INCLUDE_LIST, "").split(","))
            .flatMap(pattern -> Table.literal(pattern).stream())
            .filter(table -> !published.contains(table))
            .toList();
    return missing.isEmpty()
        ? null
        : publication
            + " no longer publishes "
            + String.join(", ", missing)
            + ": if the table exists, run cdc snapshot on it";
  }

  private List<String> published(String publication) {
    return sql
        .rows(
            "SELECT schemaname || '.' || tablename FROM pg_publication_tables WHERE pubname = ?",
            publication)
        .stream()
        .map(row -> row.text(0))
        .toList();
  }

  private static String repair(Map<String, String> config) {
    return ": " + CaptureKeys.repair(config.getOrDefault("name", "NAME"));
  }

  /// @return false while the slot is in use
  public boolean dropSlot(String slot) {
    String where =
        " FROM pg_replication_slots WHERE slot_name = ? AND database = current_database()";
    sql.rows("SELECT pg_drop_replication_slot(slot_name)" + where + " AND NOT active", slot);
    return sql.rows("SELECT 1" + where, slot).isEmpty();
  }

  /// Drops the publication that is named after a capture.
  ///
  /// @return the statement, if only another user may run it
  public Optional<String> dropPublication(String capture) {
    String statement =
        "DROP PUBLICATION IF EXISTS " + Table.quote(Capture.slot(capture), "\"") + ";";
    return sql.isPermitted(statement) ? Optional.empty() : Optional.of(statement);
  }

  @Override
  public void close() {
    sql.close();
  }
}
