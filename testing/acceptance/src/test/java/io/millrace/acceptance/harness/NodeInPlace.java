package io.millrace.acceptance.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// One node's properties file and data directories, which Apache Kafka and Millrace run by turns,
/// each as a process of its own, at one address that stays.
public final class NodeInPlace implements AutoCloseable {

  /// Who runs it.
  public enum Software {
    /// Of the pinned version.
    KAFKA,
    KAFKA_4_3,
    MILLRACE;

    private String kafkasClassPath() {
      return this == KAFKA_4_3 ? Suite.classPathOfTheReleaseBefore() : Suite.classPath();
    }
  }

  private final Path directory = Suite.scratchDirectory("in-place");
  private final NodeProcess node = singleNode(directory);
  private List<Path> logDirs;
  private @Nullable SmallDisk disk;
  private List<String> startOptions = List.of();
  private String jvmOptions = "";
  private int openFiles;
  private @Nullable Clients clients;

  /// @param directories how many `log.dirs`
  public NodeInPlace(int directories) {
    logDirs = IntStream.range(0, directories).mapToObj(i -> directory.resolve("data" + i)).toList();
    node.with("offsets.topic.num.partitions", "3");
    node.with("transaction.state.log.num.partitions", "3");
    node.with("group.initial.rebalance.delay.ms", "0");
    node.with("group.consumer.min.heartbeat.interval.ms", "200");
    node.with("group.consumer.heartbeat.interval.ms", "200");
  }

  /// The settings that Kafka needs to run as a single node.
  static NodeProcess singleNode(Path directory) {
    var node = new NodeProcess(directory).listeners("PLAINTEXT", "CONTROLLER");
    return node.with("node.id", 1)
        .with("advertised.listeners", "PLAINTEXT://" + node.address("PLAINTEXT"))
        .with("offsets.topic.replication.factor", 1)
        .with("transaction.state.log.replication.factor", 1)
        .with("transaction.state.log.min.isr", 1)
        .with("share.coordinator.state.topic.replication.factor", 1)
        .with("share.coordinator.state.topic.min.isr", 1);
  }

  /// Sets a property, for either software.
  public NodeInPlace with(String key, String value) {
    node.with(key, value);
    return this;
  }

  /// Options of `millrace start`, from its next start on.
  public NodeInPlace startedWith(String... options) {
    startOptions = List.of(options);
    return this;
  }

  /// Has its one data directory on a disk of its own, for Millrace.
  public NodeInPlace on(SmallDisk itsDisk) {
    disk = itsDisk;
    logDirs = List.of(itsDisk.directory().resolve("data"));
    return this;
  }

  /// Options of the JVM.
  public NodeInPlace withJvmOptions(String options) {
    jvmOptions = options;
    return this;
  }

  /// Lets its process open no more files than that (`ulimit -n`), from its next start on.
  public NodeInPlace mayOpen(int files) {
    openFiles = files;
    return this;
  }

  /// Kafka's `kafka-storage format` for a quorum whose voter is in the metadata log.
  public NodeInPlace formattedByKafka(String... options) {
    return formattedBy(Software.KAFKA, options);
  }

  /// The same by one of the releases.
  public NodeInPlace formattedBy(Software kafka, String... options) {
    node.with("controller.quorum.bootstrap.servers", controller());
    List<String> all = new ArrayList<>(List.of("--standalone"));
    all.addAll(List.of(options));
    return format(kafka, all);
  }

  /// The same for `controller.quorum.voters`, which is all that releases before 3.9 know.
  public NodeInPlace formattedByKafkaWithStaticVoter(String... options) {
    node.with("controller.quorum.voters", "1@" + controller());
    return format(Software.KAFKA, List.of(options));
  }

  private NodeInPlace format(Software kafka, List<String> options) {
    Path properties = writeProperties();
    List<String> all =
        new ArrayList<>(
            List.of("format", "-t", Uuid.randomUuid().toString(), "-c", properties.toString()));
    all.addAll(options);
    String[] arguments = all.toArray(String[]::new);
    Program.Ended ended =
        kafka == Software.KAFKA
            ? KafkaTool.STORAGE.run(arguments)
            : Program.ofJava(kafka.kafkasClassPath(), "kafka.tools.StorageTool", arguments).run();
    ended.expectSuccess();
    return this;
  }

  /// Starts it and returns when a client can use it.
  public NodeInPlace start(Software software) {
    begin(software);
    return awaitAnswer();
  }

  /// Returns when a client can use what [#begin] has started.
  public NodeInPlace awaitAnswer() {
    return awaitAnswer(1);
  }

  /// The same in a cluster of so many brokers, all of which it has to see.
  public NodeInPlace awaitAnswer(int brokers) {
    node.awaitBrokers(brokers, Duration.ofMinutes(3));
    return this;
  }

  /// Starts it and returns what it said when it had ended by itself.
  public Program.Ended startInVain(Software software) {
    try (node) {
      begin(software);
      return node.running().awaitEnd(Await.PATIENCE);
    }
  }

  /// Starts it and does not wait.
  public void begin(Software software) {
    Path properties = writeProperties();
    Program program =
        switch (software) {
          case KAFKA, KAFKA_4_3 ->
              Program.ofJava(
                  List.of(("-Xmx512m " + jvmOptions).strip().split(" ")),
                  software.kafkasClassPath(),
                  "kafka.Kafka",
                  properties.toString());
          case MILLRACE -> {
            Program start = node.command(startOptions.toArray(String[]::new));
            if (!jvmOptions.isEmpty()) {
              start.behind(List.of("env", "MILLRACE_OPTS=" + jvmOptions));
            }
            if (openFiles > 0) {
              String limited = "ulimit -n " + openFiles + " && exec \"$0\" \"$@\"";
              start.behind(List.of("sh", "-c", limited));
            }
            yield disk == null ? start : disk.inside(start);
          }
        };
    node.start(program);
  }

  /// Asks it to end and waits until it has.
  public void stop() {
    node.stop();
  }

  /// Kills it (SIGKILL) and waits until it is gone.
  public void kill() {
    node.close();
  }

  public String bootstrap() {
    return node.address("PLAINTEXT");
  }

  /// `host:port` of its controller.
  public String controller() {
    return node.address("CONTROLLER");
  }

  /// Clients of whatever runs; closed with the node.
  public Clients clients() {
    if (clients == null) {
      clients = new Clients(bootstrap());
    }
    return clients;
  }

  public List<Path> logDirs() {
    return logDirs;
  }

  /// What the running process has printed, for a failure's message.
  public String output() {
    return node.output();
  }

  private Path writeProperties() {
    node.with("log.dirs", logDirs.stream().map(Path::toString).collect(Collectors.joining(",")));
    return node.writeProperties();
  }

  @Override
  public void close() {
    if (clients != null) {
      clients.close();
    }
    kill();
    Suite.delete(directory);
  }
}
