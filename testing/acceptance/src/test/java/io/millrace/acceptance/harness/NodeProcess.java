package io.millrace.acceptance.harness;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/// One node that starts from a properties file. Its settings, ports and directory outlive its
/// processes. By default it is both broker and controller.
public final class NodeProcess implements AutoCloseable {

  private final Path directory;
  private final Map<String, String> settings = new LinkedHashMap<>();
  private final Map<String, Integer> ports = new ConcurrentHashMap<>();
  private final List<String> formatOptions = new ArrayList<>();
  private String host = "127.0.0.1";
  private String jvmOptions = "";
  private Program.@Nullable Running process;

  /// @param directory for `node.properties` and `data`
  public NodeProcess(Path directory) {
    this.directory = directory;
    with("process.roles", "broker,controller");
    with("controller.listener.names", "CONTROLLER");
    with("log.dirs", directory.resolve("data"));
  }

  /// A node whose listener `CLIENTS` has this protocol. Its other listeners are unsecured.
  public static NodeProcess withClientListener(Path directory, String protocol) {
    return new NodeProcess(directory)
        .listeners("INTERNAL:PLAINTEXT", "CLIENTS:" + protocol, "CONTROLLER:PLAINTEXT")
        .with("inter.broker.listener.name", "INTERNAL");
  }

  public NodeProcess with(String key, Object value) {
    settings.put(key, value.toString());
    return this;
  }

  /// Adds the lines of a properties file.
  public NodeProcess with(String lines) {
    Properties parsed = new Properties();
    try {
      parsed.load(new StringReader(lines));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    parsed.forEach((key, value) -> with(key.toString(), value));
    return this;
  }

  /// The host name in later addresses.
  public NodeProcess host(String name) {
    host = name;
    return this;
  }

  /// @param listeners either all as `NAME`, or all as `NAME:PROTOCOL`
  public NodeProcess listeners(String... listeners) {
    if (listeners[0].contains(":")) {
      with("listener.security.protocol.map", String.join(",", listeners));
    }
    var names = Stream.of(listeners).map(it -> it.split(":")[0]);
    return with("listeners", names.map(it -> it + "://" + address(it)).collect(joining(",")));
  }

  /// Adds options of `millrace start` for the next start only.
  public NodeProcess formatWith(String... options) {
    formatOptions.addAll(List.of(options));
    return this;
  }

  public NodeProcess jvmOptions(String options) {
    jvmOptions = options;
    return this;
  }

  /// Reserves a port for the name on the first call.
  public int port(String listener) {
    return ports.computeIfAbsent(listener, _ -> FreePorts.chooseOne());
  }

  public String address(String listener) {
    return host + ":" + port(listener);
  }

  public String setting(String key) {
    return Clients.at(settings, key);
  }

  public int id() {
    return Integer.parseInt(setting("node.id"));
  }

  public Path directory() {
    return directory;
  }

  public Path writeProperties() {
    try {
      Path file = Files.createDirectories(directory).resolve("node.properties");
      return Files.write(file, settings.entrySet().stream().map(Object::toString).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// `millrace start` with the current settings.
  public Program command(String... options) {
    List<String> words = new ArrayList<>(List.of("start", "-c", writeProperties().toString()));
    words.addAll(formatOptions);
    words.addAll(List.of(options));
    Program command = Millrace.command(words.toArray(String[]::new));
    return jvmOptions.isEmpty() ? command : command.with("MILLRACE_OPTS", jvmOptions);
  }

  /// Starts Millrace, and does not wait.
  public NodeProcess start(String... options) {
    return start(command(options));
  }

  public NodeProcess start(Program program) {
    process = program.start();
    formatOptions.clear();
    return this;
  }

  /// Waits until Millrace logs that it is ready.
  public NodeProcess awaitReady() {
    await("the node is ready", Await.PATIENCE, () -> running().err().contains("ready on"));
    return this;
  }

  /// Waits until the listener `PLAINTEXT` reports this number of brokers.
  public void awaitBrokers(int count, Duration timeout) {
    await(
        "the node reports " + count + " brokers",
        timeout,
        () -> {
          try (Admin admin = Millrace.admin(address("PLAINTEXT"))) {
            // The call has a timeout. Closing the client just before that can block for minutes.
            return admin.describeCluster().nodes().get().size() == count;
          }
        });
  }

  private void await(String description, Duration timeout, Callable<Boolean> condition) {
    try {
      Await.until(description, timeout, () -> !isAlive() || condition.call(), done -> done);
      assertThat(isAlive()).as("the node runs").isTrue();
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + output(), e);
    }
  }

  public Program.Running running() {
    return Objects.requireNonNull(process, "the node is not started");
  }

  public boolean isAlive() {
    return process != null && process.isAlive();
  }

  /// The output of the current process; empty after [#stop] or [#close].
  public String output() {
    return process == null ? "" : process.out() + process.err();
  }

  /// Sends SIGTERM, and waits for the exit.
  public void stop() {
    end(Program.Running::terminate);
  }

  /// Sends SIGKILL, and waits for the exit. The node can start again.
  @Override
  public void close() {
    end(running -> running.handle().destroyForcibly());
  }

  private void end(Consumer<Program.Running> signal) {
    try (Program.Running running = process) {
      process = null;
      if (running != null) {
        signal.accept(running);
        running.awaitEnd(Await.PATIENCE);
      }
    }
  }
}
