package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A `podman run` in the foreground.
final class Container implements AutoCloseable {
  private final Podman podman;
  private final String name = Suite.unique("container");
  private final List<String> arguments = new ArrayList<>();
  private Program.Running process;

  Container(Podman podman, String... options) {
    this.podman = podman;
    options("run", "--name=" + name, "--pull=never", "--http-proxy=false").options(options);
    with("MILLRACE_OPTS", "-XX:TieredStopAtLevel=1");
  }

  /// With a read-only root, no capabilities, and only a loopback interface.
  static Container restricted(Podman podman) {
    return new Container(podman, "--read-only", "--cap-drop=ALL", "--network=none", "--memory=2g");
  }

  Container options(String... options) {
    arguments.addAll(List.of(options));
    return this;
  }

  /// Mounts a directory, and gives it to the container's user.
  Container mount(Path source, String target) {
    return options("--volume=" + source + ":" + target + ":U");
  }

  Container with(String variable, String value) {
    return options("--env", variable + "=" + value);
  }

  Container start(String image, String... command) {
    options(image).options(command);
    process = podman.command(arguments.toArray(String[]::new)).start();
    return this;
  }

  /// Runs the image's default command until the node is ready.
  Container startNode() {
    return start(Podman.IMAGE).awaitReady();
  }

  Program exec(List<String> command) {
    return podman.command(
        Stream.concat(Stream.of("exec", name), command.stream()).toArray(String[]::new));
  }

  /// The output of a script, which must succeed.
  String shell(String script) {
    Program.Ended ended = exec(List.of("bash", "-ec", script)).run();
    assertThat(ended.exitCode()).as("%s%n%s%n%s", script, ended, log()).isZero();
    return ended.out();
  }

  /// Repeats a script until it succeeds.
  void await(String script) {
    Await.until(
        script,
        Duration.ofMinutes(3),
        Duration.ofSeconds(1),
        () -> exec(List.of("sh", "-c", script)).run(),
        ended -> ended.exitCode() == 0);
  }

  /// Produces the record `one` to the topic `orders`, and consumes it.
  ///
  /// @param client options of kcat
  void assertServes(String client) {
    String kcat = "kcat -m 30 -t orders " + client;
    assertThat(shell("echo one | " + kcat + " -P; " + kcat + " -C -c 1")).isEqualTo("one\n");
  }

  String log() {
    return process.err();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  Container awaitReady() {
    Await.until("the node is ready", this::log, log -> log.contains("ready on") || !isAlive());
    assertThat(log()).contains("ready on");
    return this;
  }

  /// The standard output of the container, which must exit with 0.
  String awaitSuccess() {
    return process.awaitEnd(Duration.ofMinutes(4)).expectSuccess().out();
  }

  void stop() {
    podman.run("stop", "--time=60", name);
    awaitSuccess();
  }

  @Override
  public void close() {
    if (isAlive()) {
      podman.run("kill", name);
      process.awaitEnd(Await.PATIENCE);
    }
    process.close();
  }

  static List<String> words(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }
}
