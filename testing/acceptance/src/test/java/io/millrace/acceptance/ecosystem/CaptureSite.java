package io.millrace.acceptance.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// A single-node cluster with its own Connect worker, which the first `cdc add` starts.
final class CaptureSite implements AutoCloseable {
  static final String[] LOGICAL = {"--wal_level=logical"};
  static final String[] BINLOG = {
    "--log-bin=binlog", "--binlog-format=ROW", "--innodb-flush-log-at-trx-commit=2"
  };
  private static final ObjectMapper JSON = new ObjectMapper();

  final NodeProcess cluster = Linking.node();
  private final Path worker = Suite.scratchDirectory("cdc-worker");

  /// Its user `cdc` owns the tables that are created after `SET ROLE cdc`.
  static DatabaseServer postgres() throws IOException {
    var database = DatabaseServer.postgres();
    database.restart(LOGICAL);
    database.sql(
        """
        CREATE ROLE cdc LOGIN REPLICATION PASSWORD 'secret';
        GRANT CREATE ON DATABASE postgres TO cdc;
        GRANT CREATE ON SCHEMA public TO cdc;
        """);
    return database;
  }

  static DatabaseServer mariaDb() throws IOException {
    var database = DatabaseServer.mariaDb();
    database.restart(BINLOG);
    database.sql(
        """
        CREATE DATABASE shop CHARACTER SET utf8mb4;
        CREATE USER cdc IDENTIFIED BY 'secret';
        GRANT SELECT ON shop.* TO cdc;
        GRANT RELOAD, REPLICATION SLAVE, BINLOG MONITOR ON *.* TO cdc;
        """);
    return database;
  }

  static String url(DatabaseServer database) {
    return (database.isPostgres()
            ? "postgresql://cdc:secret@127.0.0.1:%s/postgres?schema=public"
            : "mysql://cdc:secret@127.0.0.1:%s/shop")
        .formatted(database.port);
  }

  /// Runs a script as an application would.
  static String sql(DatabaseServer database, String script) throws IOException {
    return database.sql(
        (database.isPostgres() ? "SET ROLE cdc; SET NAMES 'UTF8';" : "USE shop; SET NAMES utf8mb4;")
            + script);
  }

  /// Runs a `millrace` command, whose words are separated by single spaces.
  Program.Ended run(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.add("--dir=" + worker);
    if (!command.matches("(connect|cdc remove) .*")) {
      words.addAll(List.of("-b", cluster.bootstrap()));
    }
    return Commands.run(words);
  }

  String succeed(String command) {
    Program.Ended result = run(command);
    assertThat(result.exitCode()).as("%s%n%s%s", command, result.out(), result.err()).isZero();
    return result.out();
  }

  String fail(String command) {
    Program.Ended result = run(command);
    assertThat(result.exitCode()).as("%s%n%s%s", command, result.out(), result.err()).isOne();
    return result.out() + result.err();
  }

  String add(DatabaseServer database, String name, String options) {
    return succeed("cdc add " + url(database) + " --name " + name + " " + options);
  }

  /// An array with the lines of a command's output.
  JsonNode json(String command) throws IOException {
    Program.Ended result = run(command + " --json");
    assertThat(result.out()).as(result.err()).isNotEmpty();
    return JSON.readTree(result.lines().toString());
  }

  void awaitOutput(String command, String text) {
    Await.until(
        command + " prints " + text,
        Await.PATIENCE,
        Duration.ofMillis(500),
        () -> run(command).out(),
        out -> out.contains(text));
  }

  void awaitHealth(String text) {
    Await.until(
        "health prints " + text,
        Await.PATIENCE,
        Duration.ofMillis(500),
        () -> cluster.run("health").out(),
        out -> out.contains(text));
  }

  List<ConsumerRecord<String, String>> records(String topic) {
    return cluster
        .clients()
        .readAll(topic, "isolation.level", "read_committed", "fetch.max.wait.ms", "10");
  }

  Program.Running startWorker() {
    var process =
        Millrace.command(
                "connect",
                "start",
                "--dir=" + worker,
                "--listener=127.0.0.1:0",
                "-b",
                cluster.bootstrap())
            .start();
    Await.until(
        "the worker is ready",
        Await.PATIENCE.multipliedBy(3),
        Duration.ofMillis(500),
        () -> run("connect list").exitCode(),
        status -> status == 0);
    return process;
  }

  void setConnectorClass(String name, String type) throws IOException, InterruptedException {
    String url = JSON.readTree(worker.resolve("worker.json").toFile()).path("url").asText();
    String credentials = Files.readString(worker.resolve("secrets/rest-credentials")).strip();
    var request =
        HttpRequest.newBuilder(URI.create(url + "/connectors/" + name + "/config"))
            .header("Content-Type", "application/json")
            .header(
                "Authorization",
                "Basic "
                    + Base64.getEncoder()
                        .encodeToString(credentials.getBytes(StandardCharsets.UTF_8)))
            .method(
                "PATCH",
                HttpRequest.BodyPublishers.ofString(
                    JSON.createObjectNode().put("connector.class", type).toString()));
    try (var http = HttpClient.newHttpClient()) {
      var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
  }

  void killWorker() throws IOException {
    ProcessHandle.of(JSON.readTree(worker.resolve("worker.json").toFile()).path("pid").asLong())
        .ifPresent(ProcessHandle::destroyForcibly);
  }

  @Override
  public void close() throws IOException {
    try (cluster) {
      if (Files.exists(worker.resolve("worker.json"))) {
        killWorker();
      }
    }
  }
}
