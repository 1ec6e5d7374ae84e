package io.millrace.acceptance.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `millrace connect` with Kafka's file connectors, which it fetches by their coordinates.
@OnlyMillrace
class ConnectCommandTest {
  @RegisterExtension
  static final Broker BROKER = Broker.judged().with("group.initial.rebalance.delay.ms", "0");

  private static final Path HOME = Suite.scratchDirectory("connect");
  private static Program.Running worker;
  private static String url;

  @BeforeAll
  static void start() {
    worker =
        Millrace.command(
                "connect",
                "start",
                "-b",
                BROKER.bootstrap(),
                "--dir=" + HOME,
                "--listener=127.0.0.1:0",
                "--set=plugin.discovery=service_load",
                "--plugin=org.apache.kafka:connect-file:4.4.0")
            .start();
    String log =
        Await.until(
            "the worker is ready",
            Duration.ofMinutes(5),
            worker::err,
            text -> text.contains("ready at ") || !worker.isAlive());
    assertThat(log).contains("ready at http://127.0.0.1:");
    url = log.replaceAll("(?s).*ready at (\\S+).*", "$1");
  }

  @AfterAll
  static void stop() {
    try (var running = worker) {
      Commands.run(List.of("connect", "stop", "--dir=" + HOME)).expectSuccess();
      running.awaitEnd(Await.PATIENCE);
      assertThat(connect("list").exitCode()).isEqualTo(3);
    }
  }

  @Test
  void managesAConnectorAndItsOffsets() throws IOException {
    String name = "my lines & more?";
    String topic = BROKER.clients().topic("lines", 1);
    Path input = Files.writeString(HOME.resolve("input"), "a\nb\n");
    connect(
            "create",
            name,
            "--set=connector.class=FileStreamSource",
            "--set=file=" + input,
            "--set=topic=" + topic)
        .expectSuccess();
    String offsets =
        Await.until(
            "both lines are read",
            () -> connect("offsets", name, "--json").out(),
            json -> json.contains("\"position\":4"));
    assertThat(connect("list").lines()).contains(name + "  source  RUNNING  1 of 1 tasks running");
    assertThat(connect("pause", name).expectSuccess().out()).contains("task 0  PAUSED");

    assertThat(connect("offsets", name, "--reset").out()).contains("\"position\":4");
    assertThat(connect("offsets", name, "--reset", "--execute").expectSuccess().out()).isEmpty();
    Path altered =
        Files.writeString(
            HOME.resolve("offsets"), offsets.replace("\"position\":4", "\"position\":2"));
    connect("offsets", name, "--alter=" + altered, "--execute").expectSuccess();
    connect("resume", name).expectSuccess();
    Await.untilAsserted(
        "the second line is read again",
        () ->
            assertThat(BROKER.clients().readAll(topic))
                .extracting(ConsumerRecord::value)
                .containsExactly("\"a\"", "\"b\"", "\"b\""));

    connect("delete", name).expectSuccess();
    Await.until("it is gone", () -> connect("list").out(), list -> !list.contains(name));
  }

  @Test
  void statusAndHealthShowTheRootCauseUntilARestart() throws IOException {
    Path output = HOME.resolve("missing/output");
    connect(
        "create",
        "sink",
        "--set=connector.class=FileStreamSink",
        "--set=file=" + output,
        "--set=topics=" + BROKER.clients().topic("sink", 1));
    String cause = "java.nio.file.NoSuchFileException: " + output;
    assertThat(
            Await.until(
                    "the task fails",
                    () -> connect("status", "sink"),
                    result -> result.exitCode() == 1)
                .out())
        .contains(cause);
    assertThat(health()).contains("task 0 of connector sink failed", cause);

    Files.createDirectories(output.getParent());
    connect("restart", "sink", "--failed").expectSuccess();
    Await.untilTrue(
        "the task runs", () -> connect("status", "sink").out().contains("task 0  RUNNING"));
    assertThat(health()).doesNotContain("connect");
  }

  @Test
  void explainsAMissingPluginAndASecondWorker() {
    assertThat(connect("create", "x", "--set=connector.class=Unknown").err())
        .contains("--plugin")
        .hasLineCount(2);
    assertThat(
            Commands.run(List.of("connect", "start", "-b", BROKER.bootstrap(), "--dir=" + HOME))
                .err())
        .contains("already running");
  }

  @Test
  void onlyTheOwnerOfTheDirectoryCanCallTheWorker() throws IOException {
    Path secrets = HOME.resolve("secrets");
    String credentials = Files.readString(secrets.resolve("rest-credentials")).strip();

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secrets)))
        .isEqualTo("rwx------");
    assertThat(listAt(url).err()).contains("requires valid credentials");
    assertThat(listAt(url.replace("://", "://millrace:wrong@")).err())
        .contains("requires valid credentials");
    listAt(url.replace("://", "://" + credentials + "@")).expectSuccess();
    assertThat(worker.err()).doesNotContain(credentials.split(":")[1]);
  }

  private static Program.Ended listAt(String address) {
    return Commands.run(
        List.of("connect", "list", "--url=" + address, "--dir=" + HOME.resolve("other")));
  }

  @Test
  void refusesANameThatTheWorkerCannotAddress() {
    for (String name : List.of("a/b", "100%", "a\\b", "..")) {
      assertThat(
              connect(
                      "create",
                      name,
                      "--set=connector.class=FileStreamSource",
                      "--set=topic=unused")
                  .err())
          .contains("cannot address");
      assertThat(connect("list").out()).doesNotContain(name + "  ");
    }
  }

  private static String health() {
    return Commands.run(List.of("health", "-b", BROKER.bootstrap())).expectSuccess().out();
  }

  private static Program.Ended connect(String... words) {
    List<String> line = new ArrayList<>(List.of(words));
    line.addFirst("connect");
    line.add("--url=" + url);
    line.add("--dir=" + HOME);
    return Commands.run(line);
  }
}
