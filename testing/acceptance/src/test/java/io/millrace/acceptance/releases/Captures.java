package io.millrace.acceptance.releases;

import static io.millrace.acceptance.harness.Clients.get;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.acceptance.ecosystem.DatabaseServer;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/// A node, a Connect worker and two databases, with three captures: PostgreSQL tables, an outbox,
/// and MariaDB tables.
///
/// A database's files are too large to record, so scripts create the databases again. The recorded
/// state has placeholders for their ports, identities and log positions, and for the worker's
/// directory.
final class Captures implements AutoCloseable {
  static final String FILE = "captures.json";

  /// The number of records that the change scripts cause, by topic.
  private static final Map<String, Integer> CHANGES =
      Map.of("pg.public.orders", 5, "events.order", 1, "maria.shop.orders", 5);

  private static final Pattern VOLATILE =
      Pattern.compile(
          "(\"(?:ts_.s|txId|lsn|sequence|pos|gtid|thread|version)\":)(?:\\d+|(\")(?:\\\\.|[^\"])*\")");

  /// @param sql creates the publications and slots
  /// @param secrets the worker's files, by relative path
  /// @param topics connector settings, offsets and schema history
  /// @param changes the records that the release published after this state, by topic
  record Recorded(
      List<String> sql,
      Map<String, String> secrets,
      List<StateTopic> topics,
      Map<String, List<String>> changes) {}

  record StateTopic(String name, int partitions, List<StateRecord> records) {}

  record StateRecord(String key, String value) {}

  private final Release release;
  private final Path worker = Suite.scratchDirectory("worker");
  private final TestCluster cluster = Stored.oneNode();
  private final DatabaseServer postgres;
  private final DatabaseServer mariaDb;

  Captures(Release release, DatabaseServer postgres, DatabaseServer mariaDb) throws IOException {
    this.release = release;
    this.postgres = postgres;
    this.mariaDb = mariaDb;
    postgres.restart("--wal_level=logical");
    mariaDb.restart("--log-bin=binlog", "--binlog-format=ROW");
    runScripts("schema");
    cluster.serve();
  }

  Recorded record() throws IOException {
    String url = "postgresql://cdc:secret@127.0.0.1:" + postgres.port + "/postgres";
    run("cdc add " + url + " --name pg --tables orders");
    run("cdc add " + url + " --name events --outbox");
    run(
        "cdc add mariadb://cdc:secret@127.0.0.1:"
            + mariaDb.port
            + "/shop --name maria --tables orders");
    awaitStreaming();
    String sql =
        postgres.sql(
            """
            SELECT format('CREATE PUBLICATION %I FOR TABLE %I WITH (publish_via_partition_root = %L);',
                          pubname, tablename, pubviaroot::text)
            FROM pg_publication JOIN pg_publication_tables USING (pubname);
            SELECT format('SELECT pg_create_logical_replication_slot(%L, %L);', slot_name, plugin)
            FROM pg_replication_slots;
            """);
    List<StateTopic> topics =
        get(cluster.clients().admin().listTopics().names()).stream()
            .filter(name -> name.matches(".*(config|offset|history)"))
            .sorted()
            .map(this::stateTopic)
            .toList();
    runScripts("changes");
    return new Recorded(sql.lines().toList(), secrets(), topics, awaitChanges(1));
  }

  private Map<String, String> secrets() throws IOException {
    Map<String, String> secrets = new TreeMap<>();
    try (Stream<Path> files = Files.walk(worker.resolve("secrets"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        secrets.put(worker.relativize(file).toString(), Files.readString(file));
      }
    }
    return secrets;
  }

  /// Has only the last record of each key, as after compaction.
  private StateTopic stateTopic(String name) {
    List<StateRecord> records = new ArrayList<>();
    for (var record : Stored.read(cluster, name)) {
      String value =
          record
              .value()
              .replace(worker.toString(), "$WORKER")
              .replace("\"" + postgres.port + "\"", "$POSTGRES_PORT")
              .replace("\"" + mariaDb.port + "\"", "$MARIADB_PORT")
              .replaceAll("(\"(?:millrace.commit.)?lsn\\w*\":)\\d+", "$1\\$LSN")
              .replaceAll("(\"millrace.commit.micros\":)\\d+", "$1\\$COMMIT_MICROS")
              .replaceAll("(\"system )\\d+", "$1\\$POSTGRES_SYSTEM")
              .replaceAll("(\"millrace.server.start\":)\\d+", "$1\\$MARIADB_START")
              .replaceAll("(\"pos\" ?: ?)\\d+", "$1\\$POSITION");
      records.removeIf(earlier -> earlier.key != null && earlier.key.equals(record.key()));
      if (!"session-key".equals(record.key())) {
        records.add(new StateRecord(record.key(), value));
      }
    }
    var description = get(cluster.clients().admin().describeTopics(List.of(name)).allTopicNames());
    return new StateTopic(name, description.get(name).partitions().size(), records);
  }

  /// Installs the recorded state, with offsets at the current end of each database's log.
  void restore(Recorded recorded) throws IOException {
    postgres.sql("SET ROLE cdc;" + String.join("\n", recorded.sql));
    String lsn = postgres.sql("SELECT pg_logical_emit_message(true, 'millrace', '') - '0/0'");
    String position = mariaDb.sql("SHOW MASTER STATUS").split("\t")[1];
    String micros = postgres.sql("SELECT (extract(epoch FROM now()) * 1e6)::bigint");
    String system = postgres.sql("SELECT system_identifier FROM pg_control_system()");
    String start =
        mariaDb.sql(
            """
            SELECT unix_timestamp() - CAST(variable_value AS SIGNED) FROM information_schema.global_status
            WHERE variable_name = 'UPTIME'
            """);
    for (var secret : recorded.secrets.entrySet()) {
      Path file = worker.resolve(secret.getKey());
      Files.createDirectories(file.getParent());
      Files.writeString(file, secret.getValue());
    }
    try (var producer = cluster.clients().producer()) {
      for (StateTopic topic : recorded.topics) {
        String policy = topic.records.getFirst().key == null ? "delete" : "compact";
        new Writing(cluster.clients(), 1)
            .topic(topic.name, topic.partitions, "cleanup.policy", policy);
        for (StateRecord record : topic.records) {
          String value =
              record
                  .value
                  .replace("$WORKER", worker.toString())
                  .replace("$POSTGRES_PORT", "\"" + postgres.port + "\"")
                  .replace("$MARIADB_PORT", "\"" + mariaDb.port + "\"")
                  .replace("$LSN", lsn)
                  .replace("$COMMIT_MICROS", micros)
                  .replace("$POSTGRES_SYSTEM", system)
                  .replace("$MARIADB_START", start.strip())
                  .replace("$POSITION", position);
          get(producer.send(new ProducerRecord<>(topic.name, record.key, value)));
        }
      }
    }
  }

  void runScripts(String kind) throws IOException {
    postgres.sql(Files.readString(release.file("files/postgresql-" + kind + ".sql")));
    mariaDb.sql(Files.readString(release.file("files/mariadb-" + kind + ".sql")));
  }

  Program.Running startWorker() {
    return Millrace.command(
            "connect",
            "start",
            "--dir=" + worker,
            "--listener=127.0.0.1:0",
            "-b",
            cluster.node(1).bootstrap())
        .start();
  }

  /// Waits until `cdc status` succeeds, and no capture is in its snapshot.
  void awaitStreaming() {
    var status =
        List.of("cdc", "status", "--json", "--dir=" + worker, "-b", cluster.node(1).bootstrap());
    await(
        "all captures stream",
        () -> Commands.run(status),
        it ->
            it.exitCode() == 0
                && it.out().lines().filter(line -> line.contains("\"streaming\"")).count()
                    == CHANGES.size());
  }

  /// The records of the change scripts, without times and log positions.
  ///
  /// @param snapshotRecords the number of earlier records in each topic
  Map<String, List<String>> awaitChanges(int snapshotRecords) {
    Map<String, List<String>> changes = new TreeMap<>();
    CHANGES.forEach((topic, count) -> {
      var records =
          await(
              "the changes are in " + topic,
              () -> Stored.read(cluster, topic),
              all -> all.size() >= snapshotRecords + count);
      changes.put(topic, records.stream().skip(snapshotRecords).map(Captures::text).toList());
    });
    return changes;
  }

  private static String text(ConsumerRecord<String, String> record) {
    List<String> headers =
        Stream.of(record.headers().toArray())
            .map(it ->
                it.key().endsWith("runId")
                    ? it.key()
                    : it.key() + "=" + new String(it.value(), UTF_8))
            .toList();
    return VOLATILE
        .matcher(record.key() + " " + record.value() + " " + headers)
        .replaceAll("$1$2*$2");
  }

  /// The first worker on a machine downloads Connect and Debezium.
  private static <T> T await(String what, Callable<T> probe, Predicate<T> condition) {
    return Await.until(what, Duration.ofMinutes(4), Duration.ofSeconds(1), probe, condition);
  }

  private String run(String line) {
    return cluster.succeed(line, "--dir=" + worker);
  }

  @Override
  public void close() {
    try (cluster) {
      Commands.run(List.of("connect", "stop", "--dir=" + worker));
    }
    Suite.delete(worker);
  }
}
