package io.millrace.acceptance.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `millrace cdc` with real databases, on a node with TLS, SCRAM and ACLs. The first `cdc add`
/// starts the worker.
@OnlyMillrace
class CdcTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PASSWORD = "Tr0ub4dor$&3";
  private static final Path HOME = Suite.scratchDirectory("cdc");
  private static final Path WORKER = HOME.resolve("my worker");
  private static final Path CLIENT = HOME.resolve("node/client.properties");
  private static final int PORT = FreePorts.chooseOne();

  private static Program.Running node;
  private static DatabaseServer postgres;
  private static Clients clients;
  private static String kafkaPassword;

  @BeforeAll
  static void start() throws IOException {
    node =
        Millrace.command(
                "dev", "--secure", "--dir", HOME.resolve("node").toString(), "--port", "" + PORT)
            .with("XDG_DATA_HOME", HOME.toString())
            .start();
    postgres = DatabaseServer.postgres();
    postgres.restart("--wal_level=logical");
    postgres.sql(
        """
        CREATE ROLE cdc LOGIN REPLICATION PASSWORD '%s';
        GRANT CREATE ON DATABASE postgres TO cdc;
        GRANT CREATE ON SCHEMA public TO cdc;
        """
            .formatted(PASSWORD));
    Await.untilTrue("the node is ready", () -> node.out().contains("Kafka's tools:"));
    Map<String, Object> security = Utils.propsToMap(Utils.loadProps(CLIENT.toString()));
    kafkaPassword =
        security.get("sasl.jaas.config").toString().replaceAll(".*password=\"(.*)\".*", "$1");
    clients = new Clients("127.0.0.1:" + PORT, security);
    Clients.get(clients.admin().describeCluster().clusterId());
  }

  @AfterAll
  static void stop() {
    try (var _ = node;
        var _ = postgres;
        var _ = clients) {
      run("connect", "stop").expectSuccess();
    }
  }

  @Test
  void capturesPostgresTablesWithUnusualNames() throws Exception {
    postgres.sql(
        """
        SET ROLE cdc;
        CREATE TABLE "Order Items" (id int PRIMARY KEY, price numeric(8, 2) DEFAULT 1);
        CREATE TABLE "order items" (id int PRIMARY KEY);
        CREATE TABLE "it's ""new"", 5%" (id int PRIMARY KEY);
        INSERT INTO "Order Items" VALUES (1, 19.99);
        INSERT INTO "order items" VALUES (1);
        INSERT INTO "it's ""new"", 5%" VALUES (1);
        """);
    String quoted = "pg.public.it_s__new___5_";
    assertThat(
            withCluster(
                    "cdc",
                    "add",
                    postgresUrl(),
                    "--name=pg",
                    "--set=status.update.interval.ms=500",
                    "--tables=Order Items",
                    "--tables=it's \"new\", 5%")
                .out())
        .contains(quoted);
    awaitChanges(quoted, "r {id:1}");
    postgres.sql(
        """
        UPDATE "Order Items" SET price = NULL;
        DELETE FROM "Order Items";
        INSERT INTO "it's ""new"", 5%" VALUES (2);
        """);
    awaitChanges(
        "pg.public.Order_Items",
        "r {id:1,price:19.99}",
        "u {id:1,price:null}",
        "d null",
        "tombstone");
    awaitChanges(quoted, "r {id:1}", "c {id:2}");
    assertThat(clients.admin().listTopics().names().get()).doesNotContain("pg.public.order_items");

    String lsn =
        postgres.sql("INSERT INTO \"order items\" VALUES (2); SELECT pg_current_wal_lsn()");
    await(
        "the slot passes changes of other tables",
        () ->
            postgres.sql(
                "SELECT confirmed_flush_lsn >= '"
                    + lsn
                    + "' FROM pg_replication_slots WHERE slot_name = 'millrace_pg'"),
        "t"::equals);
    JsonNode status = status("pg");
    assertThat(status.path("phase").asText()).isEqualTo("streaming");
    assertThat(status.path("delay_ms").isNumber()).isTrue();
    assertThat(status.path("retained_wal_bytes").asLong()).isPositive();
    assertNoPasswordLeaks();

    assertThat(status.path("problem").isNull()).isTrue();
    postgres.sql("DROP TABLE \"Order Items\"; CREATE TABLE \"Order Items\" (id int PRIMARY KEY)");
    assertThat(status("pg").path("problem").asText())
        .contains("no longer publishes public.Order Items:");

    assertThat(run("cdc", "remove", "pg").err()).contains("--drop-slot or --keep-slot");
    run("cdc", "remove", "pg", "--drop-slot").expectSuccess();
    assertThat(
            postgres.sql(
                "SELECT slot_name FROM pg_replication_slots UNION SELECT pubname FROM pg_publication"))
        .doesNotContain("millrace_pg");
  }

  @Test
  void showsSnapshotProgressAndResumesFromAKeptSlot() throws Exception {
    postgres.sql(
        "SET ROLE cdc; CREATE TABLE big (id int PRIMARY KEY); INSERT INTO big SELECT generate_series(1, 100); ANALYZE big");
    // The snapshot's query blocks at row 51 for as long as this session holds the lock.
    try (var _ = postgres.client("SELECT pg_advisory_lock(1);\nSELECT 1 \\watch 1").start()) {
      Await.untilTrue(
          "the lock is held",
          () -> !postgres.sql("SELECT 1 FROM pg_locks WHERE locktype = 'advisory'").isEmpty());
      withCluster(
          "cdc",
          "add",
          postgresUrl(),
          "--name=slow",
          "--tables=big",
          "--set=snapshot.fetch.size=10",
          "--set=snapshot.select.statement.overrides=public.big",
          "--set=snapshot.select.statement.overrides.public.big=SELECT id FROM big WHERE pg_advisory_xact_lock(id / 51) IS NOT NULL");
      JsonNode status =
          await(
              "rows are copied",
              () -> status("slow"),
              json -> json.at("/snapshot/records").asInt() >= 40);
      assertThat(status.at("/snapshot/estimated_rows").asInt()).isEqualTo(100);
    }
    await("the snapshot ends", () -> status("slow").path("phase").asText(), "streaming"::equals);

    run("cdc", "remove", "slow", "--keep-slot").expectSuccess();
    awaitFreeSlot("millrace_slow");
    postgres.sql("INSERT INTO big VALUES (101)");
    withCluster("cdc", "add", postgresUrl(), "--name=slow", "--tables=big", "--resume");
    awaitChanges(
        "slow.public.big",
        IntStream.rangeClosed(1, 101)
            .mapToObj(id -> (id <= 100 ? "r" : "c") + " {id:" + id + "}")
            .toArray(String[]::new));
    run("cdc", "remove", "slow", "--keep-slot").expectSuccess();
  }

  @Test
  void anInvalidTopicNameOrALargeEventDoesNotBlockTheOutbox() throws Exception {
    postgres.sql(
        """
        SET ROLE cdc;
        CREATE TABLE outbox (id int PRIMARY KEY, aggregatetype text, aggregateid text, payload jsonb);
        INSERT INTO outbox VALUES
          (1, 'Shop::Order', 'a', '{"op": "first"}'),
          (2, 'order', 'a', jsonb_build_object('op', 'second', 'padding', repeat('x', 1100000)));
        """);
    withCluster("cdc", "add", postgresUrl(), "--name=events", "--outbox");
    awaitChanges("events.unroutable", "first null");
    awaitChanges("events.order", "second null");
    postgres.sql(
        """
        INSERT INTO outbox VALUES
          (3, 'order.item', 'a', '{"op": "dot"}'),
          (4, 'order_item', 'a', '{"op": "collides"}'),
          (5, NULL, 'a', '{"op": "untyped"}'),
          (6, 'debezium-heartbeat', 'a', '{"op": "reserved"}'),
          (7, 'order.item', 'a', '{"op": "last"}');
        """);
    awaitChanges("events.order.item", "dot null", "last null");
    awaitChanges(
        "events.unroutable", "first null", "collides null", "untyped null", "reserved null");
    run("cdc", "remove", "events", "--keep-slot").expectSuccess();
  }

  @Test
  void offsetsOfAnEarlierCaptureDoNotSuppressTheSnapshot() throws Exception {
    postgres.sql("SET ROLE cdc; CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)");
    withCluster("cdc", "add", postgresUrl(), "--name=again", "--tables=t");
    awaitChanges("again.public.t", "r {id:1}");
    run("cdc", "remove", "again", "--keep-slot").expectSuccess();
    awaitFreeSlot("millrace_again");
    postgres.sql("SELECT pg_drop_replication_slot('millrace_again'); UPDATE t SET id = 2");

    assertThat(run(cluster("cdc", "add", postgresUrl(), "--name=again", "--tables=t")).err())
        .contains("has left offsets");
    withCluster("cdc", "add", postgresUrl(), "--name=again", "--tables=t", "--drop-offsets");
    awaitChanges("again.public.t", "r {id:1}", "r {id:2}");
    run("cdc", "remove", "again", "--keep-slot").expectSuccess();
  }

  @Test
  void followsAMariaDbSchemaChange() throws Exception {
    try (var mariaDb = DatabaseServer.mariaDb()) {
      mariaDb.restart("--log-bin=binlog", "--binlog-format=ROW");
      String table = "shop.`Bob's \"Big\" Orders`";
      String topic = "shop.shop.Bob_s__Big__Orders";
      mariaDb.sql(
          """
          CREATE DATABASE shop;
          CREATE TABLE %1$s (id int PRIMARY KEY, old int);
          INSERT INTO %1$s VALUES (1, 7);
          CREATE USER cdc IDENTIFIED BY '%2$s';
          GRANT SELECT ON shop.* TO cdc;
          GRANT RELOAD, REPLICATION SLAVE, BINLOG MONITOR ON *.* TO cdc;
          """
              .formatted(table, PASSWORD));
      withCluster(
          "cdc",
          "add",
          "mariadb://cdc:" + PASSWORD + "@127.0.0.1:" + mariaDb.port + "/shop",
          "--tables=shop.*");
      awaitChanges(topic, "r {id:1,old:7}");
      mariaDb.sql(
          """
          INSERT INTO %1$s VALUES (2, 8);
          ALTER TABLE %1$s DROP old, ADD note text FIRST;
          INSERT INTO %1$s VALUES ('new', 3);
          """
              .formatted(table));
      awaitChanges(topic, "r {id:1,old:7}", "c {id:2,old:8}", "c {note:new,id:3}");
      await(
          "there is no delay", () -> status("shop"), json -> json.path("delay_ms").asLong(-1) == 0);
      assertNoPasswordLeaks();
      run("cdc", "remove", "shop", "--drop-offsets").expectSuccess();
    }
  }

  private static void assertNoPasswordLeaks() throws Exception {
    for (String topic : clients.admin().listTopics().names().get()) {
      assertThat(clients.readAll(topic, "fetch.max.wait.ms", "10").toString())
          .doesNotContain(PASSWORD, kafkaPassword);
    }
    long pid = JSON.readTree(WORKER.resolve("worker.json").toFile()).path("pid").asLong();
    assertThat(
            ProcessHandle.of(pid).orElseThrow().info()
                + Files.readString(WORKER.resolve("worker.log")))
        .contains("worker ready")
        .doesNotContain(PASSWORD, kafkaPassword);
  }

  private static void awaitChanges(String topic, String... expected) {
    await(
        topic + " exists",
        () -> clients.admin().listTopics().names().get(),
        topics -> topics.contains(topic));
    await(
        "the changes arrive in " + topic,
        () -> {
          List<String> changes = new ArrayList<>();
          for (var record : clients.readAll(topic, "isolation.level", "read_committed")) {
            JsonNode change = record.value() == null ? null : JSON.readTree(record.value());
            changes.add(
                change == null
                    ? "tombstone"
                    : (change.get("op") + " " + change.get("after")).replace("\"", ""));
          }
          return changes;
        },
        List.of(expected)::equals);
  }

  private static void awaitFreeSlot(String slot) {
    await(
        "the slot is free",
        () ->
            postgres.sql(
                "SELECT active FROM pg_replication_slots WHERE slot_name = '" + slot + "'"),
        "f"::equals);
  }

  /// A probe starts a process or authenticates a new client. Frequent probes would starve the
  /// worker.
  private static <T> T await(String what, Callable<T> probe, Predicate<? super T> condition) {
    return Await.until(what, Await.PATIENCE, Duration.ofMillis(300), probe, condition);
  }

  private static String postgresUrl() {
    return "postgresql://cdc:" + PASSWORD + "@127.0.0.1:" + postgres.port + "/postgres";
  }

  private static JsonNode status(String name) throws IOException {
    Program.Ended status = run(cluster("cdc", "status", name, "--json"));
    assertThat(status.out()).as(status.err()).isNotEmpty();
    return JSON.readTree(status.out());
  }

  private static Program.Ended withCluster(String... words) {
    return run(cluster(words)).expectSuccess();
  }

  private static String[] cluster(String... words) {
    return Stream.concat(
            Stream.of(words), Stream.of("-b", clients.bootstrap(), "--command-config=" + CLIENT))
        .toArray(String[]::new);
  }

  private static Program.Ended run(String... words) {
    return Commands.run(Stream.concat(Stream.of(words), Stream.of("--dir=" + WORKER)).toList());
  }
}
