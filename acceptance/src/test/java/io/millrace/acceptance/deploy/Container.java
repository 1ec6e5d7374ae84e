package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A process in the image, with a read-only root.
final class Container implements AutoCloseable {
  private final Image image;
  private final Network.Host host;
  private final List<String> options = new ArrayList<>();
  private Program.Running process;

  Container(Image image, Network network, Network.Host host) {
    this.image = image;
    this.host = host;
    mount(network.directory(), "/run/dns");
  }

  Container mount(Path source, String target) {
    options.addAll(List.of("--bind", source.toString(), target));
    return this;
  }

  Container with(String variable, String value) {
    options.addAll(List.of("--setenv", variable, value));
    return this;
  }

  Container start(List<String> command) {
    process = exec(command).start();
    return this;
  }

  /// Another process with the same mounts, variables and network.
  Program exec(List<String> command) {
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(List.of("--remount-ro", "/", "--"));
    arguments.addAll(command);
    return host.inside(image.run(arguments));
  }

  /// The output of a script, which must succeed.
  String shell(String script) {
    Program.Ended ended = exec(List.of("bash", "-ec", script)).run();
    assertThat(ended.exitCode()).as("%s%n%s%n%s", script, ended, log()).isZero();
    return ended.out();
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

  /// Sends SIGTERM to process 1, and expects a clean exit.
  void stop() {
    process.handle().children().forEach(ProcessHandle::destroy);
    process.awaitEnd(Await.PATIENCE).expectSuccess();
  }

  @Override
  public void close() {
    process.handle().children().forEach(ProcessHandle::destroyForcibly);
    process.handle().onExit().join();
    process.close();
  }

  static List<String> words(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }
}
