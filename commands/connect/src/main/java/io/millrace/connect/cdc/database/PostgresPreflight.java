package io.millrace.connect.cdc.database;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Checks that PostgreSQL can publish the tables, and that publishing them breaks no application.
final class PostgresPreflight {
  private static final String QUOTE = "\"";
  private static final String RESTART = " -- then restart PostgreSQL";
  private static final int MIN_VERSION = 130_000;
  private static final String BY_NAME =
      " FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = ? AND relname = ?";

  private final Sql sql;
  private final Capture capture;
  private final String slot;
  private final String user;
  private final List<Finding> findings = new ArrayList<>();

  PostgresPreflight(Sql sql, Capture capture) {
    this.sql = sql;
    this.capture = capture;
    this.slot = capture.slot();
    this.user = sql.row("SELECT quote_ident(current_user)").text(0);
  }

  static String createPublication(Capture capture) {
    return "CREATE PUBLICATION "
        + capture.publication()
        + " FOR TABLE "
        + capture.tables().stream()
            .map(table -> "ONLY " + table.quoted(QUOTE))
            .collect(Collectors.joining(", "))
        + " WITH (publish_via_partition_root = true);";
  }

  List<Finding> run() {
    if (Integer.parseInt(setting("server_version_num")) < MIN_VERSION
        || sql.row("SELECT pg_is_in_recovery()").flag(0)) {
      return List.of(
          Finding.error(
              "server",
              "the server is a standby, or older than PostgreSQL 13",
              "-- Connect to a primary of version 13 or later."));
    }
    checkServer();
    checkSlot();
    capture.tables().forEach(this::checkTable);
    checkPublication();
    return findings.stream().distinct().toList();
  }

  /// @return all findings so far
  List<Finding> checkTable(Table table) {
    table.checkName(QUOTE).ifPresent(findings::add);
    checkAccess(table);
    String oid = sql.row("SELECT c.oid" + BY_NAME, table.schema(), table.name()).text(0);
    checkIdentity(oid);
    findings.addAll(new PostgresOmissions(sql, capture, table, oid).find());
    return findings;
  }

  private void checkServer() {
    String level = setting("wal_level");
    require(
        level.equals("logical"),
        "wal_level",
        "wal_level is " + level + ", not logical",
        "ALTER SYSTEM SET wal_level = logical;" + RESTART);
    checkCapacity("max_wal_senders", sql.row("SELECT count(*) FROM pg_stat_replication"));
    checkCapacity(
        "max_replication_slots",
        sql.row("SELECT count(*) FROM pg_replication_slots WHERE slot_name <> ?", slot));
    // Amazon RDS grants replication through a role.
    boolean replicates =
        !sql.rows(
                """
                SELECT 1 FROM pg_roles
                WHERE (rolname = current_user AND (rolsuper OR rolreplication))
                  OR (rolname = 'rds_replication' AND pg_has_role(oid, 'MEMBER'))
                """)
            .isEmpty();
    require(
        replicates,
        "permissions",
        user + " may not start replication",
        "ALTER ROLE " + user + " REPLICATION;");
    if (setting("max_slot_wal_keep_size").equals("-1")) {
      findings.add(
          Finding.warning(
              "wal_retention",
              "while the connector is down, its slot retains WAL without limit",
              "ALTER SYSTEM SET max_slot_wal_keep_size = '50GB'; SELECT pg_reload_conf();"));
    }
  }

  private void checkCapacity(String limit, Sql.Row used) {
    require(
        used.number(0) < Long.parseLong(setting(limit)),
        limit,
        limit + " is exhausted",
        "ALTER SYSTEM SET " + limit + " = " + (used.number(0) + 10) + ";" + RESTART);
  }

  private void checkSlot() {
    List<Sql.Row> existing =
        sql.rows(
            "SELECT NOT active AND database = current_database() FROM pg_replication_slots WHERE slot_name = ?",
            slot);
    if (existing.isEmpty()) {
      require(
          !capture.resume(),
          "slot",
          "there is no slot " + slot + " to resume",
          "-- Omit --resume.");
    } else if (existing.getFirst().flag(0)) {
      require(
          capture.resume(),
          "slot",
          "the slot " + slot + " exists: use --resume or another --name, or drop it",
          Postgres.dropSlotStatement(slot));
    } else {
      findings.add(
          Finding.error("slot", "the slot " + slot + " is in use", "-- Choose another --name."));
    }
  }

  private void checkAccess(Table table) {
    Sql.Row access =
        sql.row(
            "SELECT has_schema_privilege(n.oid, 'USAGE'), has_table_privilege(c.oid, 'SELECT'), row_security_active(c.oid)"
                + BY_NAME,
            table.schema(),
            table.name());
    require(
        access.flag(0),
        "permissions",
        user + " may not use the schema " + table.schema(),
        "GRANT USAGE ON SCHEMA " + Table.quote(table.schema(), QUOTE) + " TO " + user + ";");
    require(
        access.flag(1),
        "permissions",
        user + " may not read " + table,
        "GRANT SELECT ON " + table.quoted(QUOTE) + " TO " + user + ";");
    require(
        !access.flag(2),
        "row_security",
        "row security would hide rows of " + table + " from the snapshot",
        "ALTER ROLE " + user + " BYPASSRLS;");
    if (capture.outbox() && access.flag(1)) {
      findings.addAll(OutboxColumns.check(sql, table, QUOTE));
    }
  }

  /// PostgreSQL rejects UPDATE and DELETE on a published table, or partition, without a replica
  /// identity.
  private void checkIdentity(String oid) {
    for (Sql.Row row :
        sql.rows(
            """
            SELECT format('%I.%I', nspname, relname), relpersistence = 'p', relreplident,
              EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate),
              EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indisreplident),
              EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisreplident)
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE c.oid = ?::oid OR c.oid IN (SELECT relid FROM pg_partition_tree(?::oid))
            """,
            oid, oid)) {
      String name = row.text(0);
      String alter = "ALTER TABLE " + name;
      String identity = row.text(2);
      require(row.flag(1), "unlogged", name + " is unlogged", alter + " SET LOGGED;");
      if (row.flag(3)) {
        require(
            identity.matches("[df]") || row.flag(4),
            "replica_identity",
            "the replica identity of " + name + " is not its primary key",
            alter + " REPLICA IDENTITY DEFAULT;");
      } else if (identity.equals("f") || row.flag(5)) {
        findings.add(
            Finding.warning(
                "primary_key",
                name + " has no primary key, so its records may have no key",
                "-- " + alter + " ADD PRIMARY KEY (...);"));
      } else {
        findings.add(
            Finding.error(
                "primary_key",
                name
                    + " has no usable primary key: once it is published, UPDATE and DELETE would fail",
                alter + " REPLICA IDENTITY FULL; -- or add a primary key"));
      }
    }
  }

  private void checkPublication() {
    String publication = capture.publication();
    List<Sql.Row> existing =
        sql.rows(
            "SELECT pubinsert AND pubupdate AND pubdelete, pubviaroot, pg_has_role(pubowner, 'USAGE') FROM pg_publication WHERE pubname = ?",
            publication);
    if (existing.isEmpty()) {
      boolean mayCreate =
          sql.row("SELECT has_database_privilege(current_database(), 'CREATE')").flag(0)
              && capture.tables().stream()
                  .allMatch(table -> holds("pg_has_role(relowner, 'USAGE')", table));
      require(
          mayCreate,
          "publication",
          "the publication " + publication + " does not exist, and " + user + " may not create it",
          createPublication(capture));
      return;
    }
    String alter = "ALTER PUBLICATION " + publication;
    require(
        existing.getFirst().flag(0),
        "publication",
        publication + " omits some types of changes",
        alter + " SET (publish = 'insert, update, delete, truncate');");
    for (Table table : capture.tables()) {
      boolean published =
          !sql.rows(
                  "SELECT 1 FROM pg_publication_tables WHERE pubname = ? AND schemaname = ? AND tablename = ?",
                  publication,
                  table.schema(),
                  table.name())
              .isEmpty();
      boolean needsRoot = !existing.getFirst().flag(1) && holds("relkind = 'p'", table);
      boolean mayAdd =
          !needsRoot
              && existing.getFirst().flag(2)
              && holds("pg_has_role(relowner, 'USAGE')", table);
      require(
          published || mayAdd,
          "publication",
          publication + " does not publish " + table,
          alter
              + (needsRoot
                  ? " SET (publish_via_partition_root = true);"
                  : " ADD TABLE ONLY " + table.quoted(QUOTE) + ";"));
    }
  }

  private boolean holds(String condition, Table table) {
    return sql.row("SELECT " + condition + BY_NAME, table.schema(), table.name()).flag(0);
  }

  private String setting(String name) {
    return sql.row("SELECT current_setting(?)", name).text(0);
  }

  private void require(boolean condition, String check, String text, String fix) {
    if (!condition) {
      findings.add(Finding.error(check, text, fix));
    }
  }
}
