package io.millrace.cli.cdc.database;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// PostgreSQL, captured through a publication and a logical replication slot.
public final class Postgres implements Database {
  private static final String RECREATE = ": run cdc remove --drop-slot, then cdc add";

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
  public Map<String, String> connectorProperties(Capture capture) {
    return Map.of(
        "plugin.name", "pgoutput",
        "slot.name", Capture.slot(capture.name()),
        "publication.name", Capture.slot(capture.name()),
        "publication.autocreate.mode", "disabled",
        // While the captured tables are idle, only these messages let the slot release WAL.
        "heartbeat.action.query", "SELECT pg_logical_emit_message(true, 'millrace', '')",
        "message.prefix.exclude.list", ".*");
  }

  @Override
  public Runnable prepare(Capture capture) {
    String publication = Capture.slot(capture.name());
    if (!sql.rows("SELECT 1 FROM pg_publication WHERE pubname = ?", publication).isEmpty()) {
      return () -> {};
    }
    sql.rows(PostgresPreflight.createPublication(capture));
    return () -> dropPublication(capture.name());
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
              : "the slot " + slot(config) + " of the stored offsets does not exist" + RECREATE);
    }
    Sql.Row slot = slots.getFirst();
    if (slot.text(1).equals("lost")) {
      return Lag.unknown("the slot has lost required WAL" + RECREATE);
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
    List<String> published =
        sql
            .rows(
                "SELECT schemaname || '.' || tablename FROM pg_publication_tables WHERE pubname = ?",
                publication)
            .stream()
            .map(row -> row.text(0))
            .toList();
    List<String> missing =
        Stream.of(config.getOrDefault(Table.INCLUDE_LIST, "").split(","))
            .flatMap(pattern -> Table.literal(pattern).stream())
            .filter(table -> !published.contains(table))
            .toList();
    return missing.isEmpty()
        ? null
        : publication + " no longer publishes " + String.join(", ", missing) + RECREATE;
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
