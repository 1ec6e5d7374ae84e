package io.millrace.acceptance.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A broker for a test class (`@RegisterExtension static final Broker broker = Broker.judged()`) or
/// for one test (`try (Broker broker = Broker.judged().open())`).
///
/// When it closes it is stopped cleanly, and Kafka's `kafka-dump-log` reads every file that it
/// wrote: a file that Kafka's own tool finds fault with fails the class.
public final class Broker implements BeforeAllCallback, AfterAllCallback, AutoCloseable {
  private final Map<String, String> settings = new LinkedHashMap<>();
  private @Nullable Path directory;
  private @Nullable NodeProcess kafka;
  private Optional<ProcessHandle> process = Optional.empty();
  private String bootstrap = "";
  private @Nullable Clients clients;

  private Broker() {
    // What would otherwise make rebalances wait for seconds; all else is the broker's default.
    settings.put("group.initial.rebalance.delay.ms", "0");
    settings.put("group.consumer.min.heartbeat.interval.ms", "200");
    settings.put("group.consumer.heartbeat.interval.ms", "200");
    settings.put("group.streams.min.heartbeat.interval.ms", "200");
    settings.put("group.streams.heartbeat.interval.ms", "200");
    settings.put("group.streams.initial.rebalance.delay.ms", "0");
  }

  /// A broker of the kind that the run judges, not started yet.
  public static Broker judged() {
    return new Broker();
  }

  /// Adds a setting by Kafka's name.
  public Broker with(String key, String value) {
    settings.put(key, value);
    return this;
  }

  /// Starts it in a fresh directory.
  public Broker open() {
    directory = Suite.scratchDirectory("broker");
    kafka = Suite.judged() == Suite.Judged.KAFKA ? new NodeProcess(directory).standalone() : null;
    start();
    return this;
  }

  /// Starts it again where it was.
  public void start() {
    if (kafka == null) {
      String[] pairs = settings.entrySet().stream().map(Object::toString).toArray(String[]::new);
      LocalCluster cluster = LocalCluster.ofOne(Objects.requireNonNull(directory), pairs);
      cluster.start();
      bootstrap = cluster.bootstrap();
      process = ProcessHandle.of(cluster.nodes().getFirst().path("pid").asLong());
      assertThat(bootstrap).as("bootstrap").isNotEmpty();
      assertThat(process).as("a running process in %s", cluster.nodes()).isPresent();
    } else {
      settings.forEach(kafka::with);
      if (logDirs().isEmpty()) {
        kafka.formattedByKafka();
      }
      bootstrap = kafka.serve(Software.KAFKA).bootstrap();
      process = Optional.of(kafka.running().handle());
    }
  }

  /// Ends it cleanly.
  public void stop() {
    if (kafka == null) {
      Commands.run(List.of("cluster", "stop", "--dir", String.valueOf(directory))).expectSuccess();
    } else {
      kafka.stop();
    }
    awaitExit();
  }

  /// Kills it (SIGKILL).
  public void kill() {
    process.ifPresent(ProcessHandle::destroyForcibly);
    awaitExit();
  }

  private void awaitExit() {
    Await.untilTrue("the node's process is gone", () -> !isAlive());
  }

  private boolean isAlive() {
    return process.filter(ProcessHandle::isAlive).isPresent();
  }

  /// `host:port` for clients; stays over restarts.
  public String bootstrap() {
    return bootstrap;
  }

  /// Clients of this broker; closed with it.
  public Clients clients() {
    if (clients == null) {
      clients = new Clients(bootstrap());
    }
    return clients;
  }

  /// Runs a `millrace` command against this broker.
  public Program.Ended run(String... words) {
    return Commands.run(Stream.concat(Stream.of(words), Stream.of("-b", bootstrap())).toList());
  }

  /// The log directories, each known by its `meta.properties`.
  public List<Path> logDirs() {
    if (directory == null) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(directory, 4)) {
      return files
          .filter(file -> file.getFileName().toString().equals("meta.properties"))
          .map(Path::getParent)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    open();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close();
  }

  @Override
  public void close() {
    try {
      if (clients != null) {
        clients.close();
      }
      if (isAlive()) {
        stop();
        DumpLog.readsEverythingIn(logDirs());
      }
    } finally {
      kill();
      Suite.delete(directory);
      clients = null;
    }
  }
}
