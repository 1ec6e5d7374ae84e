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
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// One node that starts from a properties file, with any [Software]. Its settings, ports and
/// directory outlive its processes. By default it is both broker and controller.
public final class NodeProcess implements Endpoint, AutoCloseable {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  private final Path directory;
  private final Map<String, String> settings = new LinkedHashMap<>();
  private final Map<String, Integer> ports = new ConcurrentHashMap<>();
  private final List<String> formatOptions = new ArrayList<>();
  private String host = "127.0.0.1";
  private String jvmOptions = "";
  private List<String> startOptions = List.of();
  private UnaryOperator<Program> wrapper = UnaryOperator.identity();
  private boolean ownsDirectory;
  private volatile Software software = Software.MILLRACE;
  private Program.@Nullable Running process;
  private @Nullable Clients clients;

  /// @param directory for `node.properties` and `data`
  public NodeProcess(Path directory) {
    this.directory = directory;
    with("process.roles", "broker,controller");
    with("controller.listener.names", "CONTROLLER");
    with("log.dirs", directory.resolve("data"));
  }

  /// A node in a directory of its own, which [#close] deletes.
  public static NodeProcess temporary() {
    var node = new NodeProcess(Suite.scratchDirectory("node"));
    node.ownsDirectory = true;
    return node;
  }

  /// A [#temporary] node that is a whole cluster, with few internal partitions and quick groups.
  public static NodeProcess single(int logDirs) {
    NodeProcess node = temporary().standalone();
    var paths = IntStream.range(0, logDirs).mapToObj(it -> node.directory + "/data" + it);
    return node.with("log.dirs", paths.collect(joining(",")))
        .with("offsets.topic.num.partitions", 3)
        .with("transaction.state.log.num.partitions", 3)
        .with("group.initial.rebalance.delay.ms", 0)
        .with("group.consumer.min.heartbeat.interval.ms", 200)
        .with("group.consumer.heartbeat.interval.ms", 200);
  }

  /// Adds the settings that Kafka needs to run as a single node.
  NodeProcess standalone() {
    return listeners("PLAINTEXT", "CONTROLLER")
        .with("node.id", 1)
        .with("advertised.listeners", "PLAINTEXT://" + bootstrap())
        .with("offsets.topic.replication.factor", 1)
        .with("transaction.state.log.replication.factor", 1)
        .with("transaction.state.log.min.isr", 1)
        .with("share.coordinator.state.topic.replication.factor", 1)
        .with("share.coordinator.state.topic.min.isr", 1);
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

  public NodeProcess withRemote(String name, String bootstrap) {
    return with("link.remote." + name + ".bootstrap.servers", bootstrap);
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

  /// Sets options of `millrace start` for all later starts.
  public NodeProcess startedWith(String... options) {
    startOptions = List.of(options);
    return this;
  }

  /// Changes the command of all later starts, for example its environment.
  public NodeProcess wrappedBy(UnaryOperator<Program> change) {
    wrapper = change;
    return this;
  }

  /// Puts its only log directory on this disk.
  public NodeProcess on(SmallDisk disk) {
    return with("log.dirs", disk.directory().resolve("data")).wrappedBy(disk::inside);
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

  /// The address of the listener `PLAINTEXT`.
  public String bootstrap() {
    return address("PLAINTEXT");
  }

  public String controller() {
    return address("CONTROLLER");
  }

  /// Clients of [#bootstrap], which are closed with the node.
  @Override
  public Clients clients() {
    if (clients == null) {
      clients = new Clients(bootstrap());
    }
    return clients;
  }

  public List<Path> logDirs() {
    return Stream.of(setting("log.dirs").split(",")).map(Path::of).toList();
  }

  /// The software of the latest start. Any thread may ask.
  public Software software() {
    return software;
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

  private Path writeProperties() {
    try {
      Path file = Files.createDirectories(directory).resolve("node.properties");
      return Files.write(file, settings.entrySet().stream().map(Object::toString).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public NodeProcess formattedByKafka(String... options) {
    return formattedBy(Software.KAFKA, options);
  }

  /// Runs `kafka-storage format` for a quorum whose voter is in the metadata log.
  public NodeProcess formattedBy(Software.Kafka kafka, String... options) {
    with("controller.quorum.bootstrap.servers", controller());
    return format(kafka, Stream.concat(Stream.of("--standalone"), Stream.of(options)));
  }

  /// The same for `controller.quorum.voters`, which is all that releases before 3.9 know.
  public NodeProcess formattedByKafkaWithStaticVoter(String... options) {
    with("controller.quorum.voters", "1@" + controller());
    return format(Software.KAFKA, Stream.of(options));
  }

  private NodeProcess format(Software.Kafka kafka, Stream<String> options) {
    var format =
        Stream.of("format", "-t", Uuid.randomUuid().toString(), "-c", writeProperties().toString());
    String[] words = Stream.concat(format, options).toArray(String[]::new);
    Program.Ended ended =
        kafka == Software.KAFKA
            ? KafkaTool.STORAGE.run(words)
            : Program.ofJava(kafka.classPath(), "kafka.tools.StorageTool", words).run();
    ended.expectSuccess();
    return this;
  }

  /// The command that starts the node with its current software and settings. A test can run it to
  /// see the node refuse.
  public Program command(String... options) {
    var all =
        Stream.of(startOptions, formatOptions, List.of(options)).flatMap(List::stream).toList();
    return wrapper.apply(software.command(writeProperties(), all, jvmOptions));
  }

  /// Starts the [#software], which is Millrace at first, and does not wait.
  public NodeProcess start(String... options) {
    return start(command(options));
  }

  public NodeProcess start(Software next) {
    software = next;
    return start();
  }

  public NodeProcess start(Program program) {
    process = program.start();
    formatOptions.clear();
    return this;
  }

  /// Starts the only broker of a cluster, and waits until clients can use it.
  public NodeProcess serve() {
    return serve(software);
  }

  public NodeProcess serve(Software next) {
    return start(next).awaitBrokers(1);
  }

  /// Starts Millrace, and waits until it has exited by itself.
  public Program.Ended startInVain() {
    software = Software.MILLRACE;
    return command().within(Await.PATIENCE).run();
  }

  /// Waits until Millrace logs that it is ready.
  public NodeProcess awaitReady() {
    await("the node is ready", START_TIMEOUT, () -> running().err().contains("ready on"));
    return this;
  }

  /// Waits until the listener `PLAINTEXT` reports this number of brokers.
  public NodeProcess awaitBrokers(int count) {
    await(
        "the node reports " + count + " brokers",
        START_TIMEOUT,
        () -> {
          try (Admin admin = Millrace.admin(bootstrap())) {
            // The call has a timeout. Closing the client just before that can block for minutes.
            return admin.describeCluster().nodes().get().size() == count;
          }
        });
    return this;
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

  /// Fails if the process has ended without [#stop] or [#kill].
  public void assertNotCrashed() {
    if (process != null && !process.isAlive()) {
      throw new AssertionError("the node in " + directory + " has exited:\n" + output());
    }
  }

  /// The output of the current process; empty after [#stop] or [#kill].
  public String output() {
    return process == null ? "" : process.out() + process.err();
  }

  public void stop() {
    stop(Await.PATIENCE);
  }

  /// Sends SIGTERM, and waits for the exit.
  public void stop(Duration timeout) {
    end(Program.Running::terminate, timeout);
  }

  /// Sends SIGKILL, and waits for the exit.
  public void kill() {
    end(running -> running.handle().destroyForcibly(), Await.PATIENCE);
  }

  private void end(Consumer<Program.Running> signal, Duration timeout) {
    try (Program.Running running = process) {
      process = null;
      if (running != null) {
        signal.accept(running);
        running.awaitEnd(timeout);
      }
    }
  }

  @Override
  public void close() {
    if (clients != null) {
      clients.close();
    }
    kill();
    if (ownsDirectory) {
      Suite.delete(directory);
    }
  }
}
