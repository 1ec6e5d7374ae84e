package io.millrace.acceptance.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each mistake is reported, and the SQL that the preflight prints repairs it.
@OnlyMillrace
class CdcPreflightTest {
  private static DatabaseServer postgres;
  private static DatabaseServer mariaDb;

  @BeforeAll
  static void startWithMistakesThatNeedARestart() throws IOException {
    postgres = DatabaseServer.postgres();
    postgres.sql(
        """
        CREATE ROLE "Cdc User" LOGIN REPLICATION PASSWORD 'secret';
        CREATE TABLE t (id int PRIMARY KEY);
        GRANT SELECT ON t TO PUBLIC;
        ALTER SYSTEM SET max_wal_senders = 0;
        ALTER SYSTEM SET max_replication_slots = 0;
        """);
    postgres.restart();
    repair(
        postgres,
        "--tables=t",
        "wal_level",
        "max_wal_senders",
        "max_replication_slots",
        "wal_retention",
        "publication");
    postgres.restart();

    mariaDb = DatabaseServer.mariaDb();
    mariaDb.sql(
        """
        CREATE DATABASE shop;
        CREATE TABLE shop.t (id int PRIMARY KEY, note text);
        CREATE USER `Cdc User` IDENTIFIED BY 'secret';
        GRANT SELECT ON shop.t TO `Cdc User`;
        """);
    repair(mariaDb, "--tables=t", "log_bin", "binlog_format", "permissions");
    mariaDb.restart("--log-bin=binlog", "--binlog-format=ROW", "--binlog-ignore-db=shop");
    mariaDb.sql("SET GLOBAL gtid_slave_pos = '7-7-7'");
    repair(mariaDb, "--tables=t", "binlog_ignore_db", "log_slave_updates");
    mariaDb.restart("--log-slave-updates", "--log-bin=binlog", "--binlog-format=ROW");
  }

  @AfterAll
  static void stop() {
    Stream.of(postgres, mariaDb).filter(Objects::nonNull).forEach(DatabaseServer::close);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          permissions      | ALTER ROLE "Cdc User" NOREPLICATION
          permissions      | REVOKE SELECT ON t FROM PUBLIC
          permissions      | REVOKE USAGE ON SCHEMA public FROM PUBLIC
          row_security     | ALTER TABLE t ENABLE ROW LEVEL SECURITY
          replica_identity | ALTER TABLE t REPLICA IDENTITY NOTHING
          publication      | ALTER PUBLICATION millrace_postgres DROP TABLE t
          publication      | ALTER PUBLICATION millrace_postgres SET (publish = 'insert')
          slot             | SELECT pg_create_logical_replication_slot('millrace_postgres', 'pgoutput')
          """)
  void repairsPostgres(String check, String mistake) throws IOException {
    postgres.sql(mistake);
    repair(postgres, "--tables=t", check);
    assertThat(preflight(postgres, "--tables=t").expectSuccess().out()).isEmpty();
  }

  @Test
  void publishingATableWithoutAKeyDoesNotBreakItsUpdates() throws IOException {
    postgres.sql(
        """
        CREATE TABLE "No ""Key" (n int) PARTITION BY LIST (n);
        CREATE UNLOGGED TABLE rest PARTITION OF "No ""Key" DEFAULT;
        INSERT INTO rest VALUES (1);
        """);
    repair(
        postgres,
        "--tables=No \"Key",
        "permissions",
        "primary_key",
        "unlogged",
        "table_kind",
        "publication");
    preflight(postgres, "--tables=No \"Key").expectSuccess();
    assertThat(postgres.sql("UPDATE rest SET n = 2 RETURNING n")).isEqualTo("2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          binlog_format    | SET GLOBAL binlog_format = STATEMENT
          binlog_row_image | SET GLOBAL binlog_row_image = MINIMAL
          log_bin_compress | SET GLOBAL log_bin_compress = ON
          permissions      | REVOKE REPLICATION SLAVE ON *.* FROM `Cdc User`
          permissions      | REVOKE SELECT ON shop.t FROM `Cdc User`; GRANT SELECT (id) ON shop.t TO `Cdc User`
          """)
  void repairsMariaDb(String check, String mistake) throws IOException {
    mariaDb.sql(mistake);
    repair(mariaDb, "--tables=t", check);
    assertThat(preflight(mariaDb, "--tables=t").expectSuccess().out()).isEmpty();
  }

  @Test
  void reportsDataThatLogicalDecodingOmits() throws IOException {
    postgres.sql(
        """
        CREATE TABLE docs (id int PRIMARY KEY, body text, next int GENERATED ALWAYS AS (id + 1) STORED);
        CREATE TABLE drafts () INHERITS (docs);
        INSERT INTO docs VALUES (1, repeat('x', 1000000));
        GRANT SELECT ON docs TO PUBLIC;
        ALTER PUBLICATION millrace_postgres ADD TABLE ONLY docs WHERE (id > 5);
        """);
    repair(postgres, "--tables=docs", "inheritance", "generated_column", "toast", "publication");
    postgres.sql("DROP TABLE drafts; ALTER TABLE docs DROP next");
    assertThat(preflight(postgres, "--tables=docs").expectSuccess().out()).isEmpty();
  }

  @Test
  void takesSettingsIntoAccount() throws IOException {
    postgres.sql("CREATE TABLE prices (id int PRIMARY KEY, amount numeric, area box)");
    assertThat(preflight(postgres, "--tables=prices").out())
        .contains("prices.area")
        .doesNotContain("prices.amount");
    assertThat(
            preflight(
                    postgres,
                    "--tables=prices",
                    "--set=decimal.handling.mode=double",
                    "--set=column.exclude.list=public.prices.area",
                    "--set=skipped.operations=d",
                    "--set=publication.name=other")
                .out())
        .contains("prices.amount", "skipped.operations is untested", "CREATE PUBLICATION other")
        .doesNotContain("prices.area");
  }

  @ParameterizedTest
  @CsvSource({"ENGINE MyISAM", "WITH SYSTEM VERSIONING", "PARTITION BY HASH (id)"})
  void warnsOfUntestedKindsOfTables(String kind) throws IOException {
    mariaDb.sql(
        "CREATE OR REPLACE TABLE shop.kind (id int PRIMARY KEY) "
            + kind
            + "; GRANT SELECT ON shop.kind TO `Cdc User`");
    assertThat(preflight(mariaDb, "--tables=kind").out()).contains("table_kind");
  }

  @Test
  void warnsOfAMariaDbTableWithoutAKey() throws IOException {
    mariaDb.sql("CREATE TABLE shop.heap (n int); GRANT SELECT ON shop.heap TO `Cdc User`");
    assertThat(preflight(mariaDb, "--tables=heap").expectSuccess().out()).contains("primary_key");
  }

  @Test
  void rejectsANameThatDebeziumDoesNotEscape() throws IOException {
    postgres.sql("CREATE TABLE \"5\"\"\" (id int PRIMARY KEY)");
    assertThat(preflight(postgres, "--tables=5\"").out()).contains("\"check\":\"name\"");
  }

  @Test
  void addsMissingOutboxColumns() throws IOException {
    for (DatabaseServer database : List.of(postgres, mariaDb)) {
      repair(database, "--outbox=t", "outbox");
      preflight(database, "--outbox=t").expectSuccess();
    }
  }

  @Test
  void reportsAWrongPasswordWithoutShowingIt() {
    for (DatabaseServer database : List.of(postgres, mariaDb)) {
      var result =
          Commands.run(List.of("cdc", "add", url(database, "hunter2"), "--tables=t", "--check"));
      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(result.err())
          .containsPattern("authentication failed|Access denied")
          .doesNotContain("hunter2");
    }
  }

  private static void repair(DatabaseServer database, String selection, String... checks)
      throws IOException {
    Program.Ended result = preflight(database, selection);
    JsonNode findings = new ObjectMapper().readTree(result.lines().toString());
    assertThat(findings.findValuesAsText("check")).as(result.err()).containsOnly(checks);
    assertThat(result.exitCode()).isEqualTo(1);
    database.sql(String.join("\n", findings.findValuesAsText("fix")));
  }

  private static Program.Ended preflight(DatabaseServer database, String... options) {
    return Commands.run(
        Stream.concat(
                Stream.of("cdc", "add", url(database, "secret"), "--check", "--json"),
                Stream.of(options))
            .toList());
  }

  private static String url(DatabaseServer database, String password) {
    String authority = "://Cdc%20User:" + password + "@127.0.0.1:" + database.port;
    return database == postgres
        ? "postgresql" + authority + "/postgres"
        : "mariadb" + authority + "/shop";
  }
}
