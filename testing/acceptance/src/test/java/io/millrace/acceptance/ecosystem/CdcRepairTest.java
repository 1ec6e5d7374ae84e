package io.millrace.acceptance.ecosystem;

import static io.millrace.acceptance.ecosystem.CaptureSite.sql;
import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Each way in which a topic can differ from its table is reported, and the named repair works.
@OnlyMillrace
class CdcRepairTest {
  private static final CaptureSite SITE = new CaptureSite();
  private static DatabaseServer postgres;
  private static DatabaseServer mariaDb;

  @BeforeAll
  static void start() throws IOException {
    SITE.cluster.serve();
    postgres = CaptureSite.postgres();
    mariaDb = CaptureSite.mariaDb();
  }

  @AfterAll
  static void stop() throws IOException {
    try (var _ = postgres;
        var _ = mariaDb) {
      SITE.close();
    }
  }

  @Test
  void reportsAndRepairsSchemaChangesWhileRowsChange() throws IOException {
    sql(
        postgres,
        """
        CREATE SCHEMA s;
        CREATE TABLE s.parts (id int PRIMARY KEY, n int, grid int[]) PARTITION BY RANGE (id);
        CREATE TABLE low PARTITION OF s.parts FOR VALUES FROM (0) TO (10);
        CREATE TABLE hot PARTITION OF s.parts FOR VALUES FROM (100) TO (9000);
        CREATE TABLE late (LIKE s.parts);
        INSERT INTO s.parts SELECT generate_series(100, 3000), 0 UNION VALUES (1, 0);
        INSERT INTO late SELECT generate_series(10, 59);
        """);
    assertThat(SITE.add(postgres, "parts", "--tables s.* --partitions 3"))
        .contains("is partitioned", "rebuild each table at any time");
    try (var _ =
        postgres
            .client(
                """
                WITH gone AS (DELETE FROM hot WHERE random() < 0.002)
                INSERT INTO hot SELECT 100 + random() * 2900, 0 ON CONFLICT (id) DO UPDATE SET n = hot.n + 1 \\watch 0.1
                """)
            .start()) {
      SITE.succeed("cdc verify parts");
      sql(
          postgres,
          "CREATE TABLE next PARTITION OF s.parts FOR VALUES FROM (60) TO (70); INSERT INTO s.parts VALUES (60)");
      SITE.succeed("cdc status parts");
      sql(postgres, "ALTER TABLE s.parts ATTACH PARTITION late FOR VALUES FROM (10) TO (60)");
      assertThat(SITE.fail("cdc status parts")).contains("a partition was attached");
      sql(
          postgres,
          """
          DROP TABLE low;
          UPDATE next SET grid = '{{1,2},{3,4}}';
          CREATE TABLE s."New, One" (id uuid PRIMARY KEY);
          INSERT INTO s."New, One" SELECT gen_random_uuid() FROM generate_series(1, 1500);
          """);
      assertThat(SITE.fail("cdc status parts"))
          .contains("several dimensions", "dropped", "was created later");
      assertThat(SITE.fail("cdc verify parts"))
          .contains(
              "50 missing, 1 extra, 1 different",
              "missing    {\"id\":10}",
              "extra      {\"id\":1}",
              "{\"id\":60}  grid");
      sql(postgres, "UPDATE next SET grid = NULL");
      assertThat(SITE.succeed("cdc snapshot s.* --add --name parts"))
          .contains("1500 rows compared  matches");
    }
    SITE.succeed("cdc status parts");
    sql(postgres, "ALTER TABLE s.parts RENAME TO renamed");
    SITE.awaitHealth("no longer published");
    SITE.succeed("cdc remove parts --drop-slot");
  }

  @Test
  void truncateReachesAllPartitionsAndAddedTablesGetASnapshot() throws IOException {
    sql(
        postgres,
        """
        CREATE TABLE a (id int PRIMARY KEY, at timestamp(3) DEFAULT '2020-01-02 03:04:05.678');
        CREATE TABLE b (twice int GENERATED ALWAYS AS (id * 2) STORED, LIKE a INCLUDING ALL);
        INSERT INTO b (id) VALUES (1);
        """);
    String options =
        " --partitions 3 --keep-forever --set topic.creation.default.cleanup.policy=compact,delete";
    assertThat(SITE.add(postgres, "cut", "--tables a --iso-timestamps" + options))
        .contains("at any time");
    SITE.succeed("cdc verify cut");
    sql(
        postgres,
        "BEGIN; INSERT INTO a SELECT generate_series(1, 30); TRUNCATE a; INSERT INTO a VALUES (7); COMMIT");
    SITE.succeed("cdc verify cut");
    assertThat(SITE.records("cut.public.a"))
        .filteredOn(record -> record.value().contains("\"op\":\"t\""))
        .map(ConsumerRecord::partition)
        .containsExactlyInAnyOrder(0, 1, 2);

    SITE.succeed("cdc remove cut --keep-slot");
    Await.untilTrue(
        "the slot is free",
        () ->
            postgres
                .sql("SELECT active FROM pg_replication_slots WHERE slot_name = 'millrace_cut'")
                .equals("f"));
    SITE.add(postgres, "cut", "--tables a,b --resume" + options);
    assertThat(SITE.succeed("cdc verify cut --tables b")).contains("cannot compare twice");
    assertThat(SITE.succeed("cdc verify cut --ignore-columns b.twice")).doesNotContain("twice");
    assertThat(SITE.records("cut.public.b").getFirst().value()).contains("2020-01-02T03:04:05.678");
    SITE.succeed("cdc remove cut --drop-slot");
  }

  @Test
  void aNewCaptureKeepsTheLatestValueOfEachRow() throws IOException {
    sql(
        postgres,
        """
        CREATE SCHEMA r;
        CREATE TABLE r.whole (id int PRIMARY KEY, body text);
        CREATE TABLE r.toasted (LIKE r.whole INCLUDING ALL);
        CREATE TABLE r.existing (LIKE r.whole INCLUDING ALL);
        CREATE TABLE r.keyless (LIKE r.whole);
        ALTER TABLE r.whole REPLICA IDENTITY FULL;
        ALTER TABLE r.keyless REPLICA IDENTITY FULL;
        INSERT INTO r.toasted VALUES (1);
        INSERT INTO r.keyless VALUES (1);
        """);
    SITE.cluster.succeed("topic create kept.r.existing");
    assertThat(SITE.add(postgres, "kept", "--tables r.*"))
        .contains("at any time")
        .doesNotContain("for 7");
    SITE.succeed("cdc verify kept --tables r.whole");
    sql(postgres, "TRUNCATE r.whole; INSERT INTO r.whole VALUES (1)");
    SITE.succeed("cdc verify kept --tables r.whole");

    assertThat(settings("kept.r.whole"))
        .containsEntry("cleanup.policy", "compact")
        .containsEntry("min.compaction.lag.ms", "604800000");
    for (String table : List.of("toasted", "existing", "keyless")) {
      assertThat(settings("kept.r." + table))
          .containsEntry("cleanup.policy", "delete")
          .containsEntry("retention.ms", "-1");
    }
    SITE.succeed("cdc remove kept --drop-slot");
  }

  private static Map<String, String> settings(String topic) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return get(SITE.cluster.clients().admin().describeConfigs(List.of(resource)).all())
        .get(resource)
        .entries()
        .stream()
        .collect(Collectors.toMap(ConfigEntry::name, it -> String.valueOf(it.value())));
  }

  @Test
  void findsAndRepairsChangesThatTheBinaryLogMisreports() throws IOException {
    sql(
        mariaDb,
        """
        CREATE TABLE parent (id bigint unsigned PRIMARY KEY);
        CREATE TABLE child (id uuid PRIMARY KEY, parent bigint unsigned, FOREIGN KEY (parent) REFERENCES parent (id) ON DELETE CASCADE);
        CREATE TABLE heap (n int);
        INSERT INTO parent VALUES (1), (42);
        INSERT INTO child SELECT uuid(), 42 FROM seq_1_to_1500;
        INSERT INTO heap VALUES (1), (1), (2);
        """);
    assertThat(SITE.add(mariaDb, "my", "--tables parent,child,heap")).contains("ON DELETE CASCADE");
    SITE.awaitOutput("cdc status my", "streaming");
    sql(
        mariaDb,
        """
        CREATE TABLE visitors (address inet6);
        INSERT INTO visitors VALUES ('::1');
        INSERT INTO child VALUES ('123e4567-e89b-42d3-a456-426614174000', 1);
        DELETE FROM parent WHERE id = 1;
        XA START 'x'; INSERT INTO parent VALUES (43); XA END 'x'; XA PREPARE 'x'; XA ROLLBACK 'x';
        UPDATE heap SET n = 3 LIMIT 1;
        """);
    assertThat(SITE.fail("cdc verify my"))
        .contains(
            "extra      {\"id\":43}",
            "extra      {\"id\":\"123e4567-e89b-42d3-a456-426614174000\"}",
            "3 rows compared  matches");
    assertThat(SITE.succeed("cdc status my")).contains("XA transactions");
    SITE.succeed("cdc snapshot parent child --name my");

    // Idle after DDL, then restarted.
    sql(mariaDb, "ALTER TABLE parent ADD note text");
    SITE.succeed("cdc verify my");
    mariaDb.restart(CaptureSite.BINLOG);
    sql(mariaDb, "INSERT INTO parent VALUES (44, 'x')");
    SITE.succeed("cdc verify my");
    SITE.succeed("cdc remove my --drop-offsets");
  }

  @Test
  void doesNotDeleteARowThatTheTopicHasUnderAnotherKey() throws IOException {
    sql(
        mariaDb,
        "SET sql_mode = ''; CREATE TABLE days (day date PRIMARY KEY); INSERT INTO days VALUES ('0000-00-00')");
    SITE.add(mariaDb, "zero", "--tables days");
    assertThat(SITE.fail("cdc snapshot --deletes-only --name zero"))
        .contains("Nothing was deleted", "1 missing, 1 extra");
    SITE.succeed("cdc remove zero --drop-offsets");
  }

  @Test
  void namesTheTablesThatDebeziumCannotReadAndContinues() throws IOException {
    sql(
        postgres,
        """
        CREATE SCHEMA k;
        CREATE TABLE k.first (id int PRIMARY KEY, place point);
        CREATE TABLE k.lists (id int[] PRIMARY KEY);
        CREATE TABLE k.timetz (id timetz PRIMARY KEY);
        CREATE TABLE k.valid (id int PRIMARY KEY);
        INSERT INTO k.timetz VALUES ('01:00:00.123451+02');
        INSERT INTO k.valid VALUES (1);
        """);
    SITE.add(postgres, "keys", "--tables k.first");
    assertThat(SITE.fail("cdc verify keys")).contains("cannot compare place");
    assertThat(SITE.fail("cdc snapshot k.lists --add --name keys"))
        .contains("no primary key of a tested type");
    assertThat(SITE.fail("cdc snapshot k.timetz k.valid --add --name keys"))
        .contains(
            "has the name of a column type",
            "Debezium could not read k.timetz",
            "keys.k.valid  1 rows compared  matches");

    sql(postgres, "ALTER PUBLICATION millrace_keys SET (publish = 'insert')");
    assertThat(SITE.fail("cdc status keys")).contains("omits some types of changes");
    SITE.succeed("cdc remove keys --drop-slot");
  }

  @Test
  void reportsARestartThatACaptureWithoutThePluginCannotCheck() throws Exception {
    sql(postgres, "CREATE TABLE plain (id int PRIMARY KEY); INSERT INTO plain VALUES (1)");
    SITE.add(postgres, "plain", "--tables plain");
    SITE.succeed("cdc verify plain");
    SITE.setConnectorClass("plain", "io.debezium.connector.postgresql.PostgresConnector");
    SITE.succeed("cdc verify plain");
    // The database's uptime is rounded up to seconds.
    Await.untilTrue(
        "the first heartbeat is two seconds old",
        () ->
            SITE.records("plain.debezium-heartbeat").getFirst().timestamp()
                < System.currentTimeMillis() - 2_000);
    postgres.restart(CaptureSite.LOGICAL);
    SITE.awaitOutput("cdc status plain", "a restore cannot be ruled out");
    SITE.succeed("cdc snapshot --name plain");
    SITE.succeed("cdc status plain");
    SITE.succeed("cdc remove plain --drop-slot");
  }

  @Test
  void postgresSurvivesACrashButStopsAfterARestore() throws IOException {
    assertStopsAfterRestore(postgres, "pgback", CaptureSite.LOGICAL);
  }

  @Test
  void mariaDbSurvivesARestartButStopsAfterARestore() throws IOException {
    assertStopsAfterRestore(mariaDb, "myback", CaptureSite.BINLOG);
  }

  private static void assertStopsAfterRestore(
      DatabaseServer database, String name, String[] options) throws IOException {
    sql(database, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)");
    SITE.add(database, name, "--tables t");
    SITE.succeed("cdc verify " + name);
    database.stopAndCopy("data", "backup");
    SITE.awaitHealth(name + " is stalled");
    database.restart(options);
    sql(database, "INSERT INTO t VALUES (2)");
    SITE.succeed("cdc verify " + name);

    // The restored server writes past the connector's offset before the connector sees it.
    SITE.succeed("connect pause " + name);
    database.stopAndCopy("backup", "data");
    database.restart(options);
    sql(
        database,
        IntStream.range(3, 900)
            .mapToObj(id -> "INSERT INTO t VALUES (" + id + ");")
            .collect(Collectors.joining()));
    SITE.run("connect resume " + name);
    SITE.awaitOutput("connect status " + name, "restored to an earlier state");
    assertThat(SITE.fail("cdc status " + name)).contains("cdc remove " + name + " --drop-slot");

    SITE.succeed("cdc remove " + name + " --drop-slot");
    SITE.add(database, name, "--tables t");
    assertThat(SITE.run("cdc snapshot --deletes-only --name " + name).expectSuccess().err())
        .contains(".t: 1");
    SITE.succeed("cdc remove " + name + " --drop-slot");
  }

  @Test
  void stopsAtAPromotedStandby() throws IOException {
    for (DatabaseServer database : List.of(postgres, mariaDb)) {
      String name = "standby" + database.port;
      sql(database, "CREATE TABLE p (id int PRIMARY KEY)");
      SITE.add(database, name, "--tables p");
      SITE.succeed("cdc verify " + name);
      if (database.isPostgres()) {
        database.sql(
            "COPY (SELECT) TO '" + database.sql("SHOW data_directory") + "/standby.signal'");
        database.restart(CaptureSite.LOGICAL);
        database.sql("SELECT pg_promote()");
      } else {
        database.restart("--log-bin=binlog", "--binlog-format=ROW", "--server-id=2");
      }
      SITE.awaitOutput("cdc status " + name, "replaced or promoted");
      SITE.succeed("cdc remove " + name + " --drop-slot");
    }
    mariaDb.restart(CaptureSite.BINLOG);
  }
}
