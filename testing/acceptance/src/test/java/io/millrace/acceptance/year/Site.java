package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.BootstrapName;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Ledger;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.SmallDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Everything that the team operates, and the ledger of its applications.
final class Site implements AutoCloseable {
  final Shape shape;
  final Path directory;
  final SmallDisk mounts;

  /// Every host uses this port and the next four.
  final int port = FreePorts.chooseRange(5);

  final Commands commands;
  final Ledger ledger = new Ledger();
  final Applications applications =
      new Applications(ledger, this::applicationClients, this::pick, it -> log("%s", it));

  /// The cluster that the applications use.
  Cluster primary;

  /// The other cluster of the link.
  @Nullable Cluster mirror;

  /// The name by which the applications reach either of two clusters that trust each other's CA.
  @Nullable BootstrapName sharedName;

  /// Topics that the first cluster has besides the applications'.
  final Set<String> otherTopics = new TreeSet<>();

  /// Topics that have gaps from a mistaken compaction.
  final Set<String> onceCompacted = new TreeSet<>();

  /// The acknowledged offsets of [Audit#IDLE_GROUP].
  final Map<TopicPartition, Long> committed = new HashMap<>();

  /// Clients with credentials that the primary must refuse.
  final List<Clients> withdrawn = new ArrayList<>();

  String password = "first-secret";

  /// Each operation gets its own, so that its choices do not depend on earlier ones.
  RandomGenerator random;

  private final List<Cluster> clusters = new ArrayList<>();
  private final long startNs = System.nanoTime();
  private List<String> failedCommand = List.of();

  Site(Shape shape, Path directory, RandomGenerator random) {
    this.shape = shape;
    this.directory = directory;
    this.random = random;
    mounts = Shape.loopDisks() ? SmallDisk.privilegedNamespace() : SmallDisk.namespace();
    commands = new Commands(Map.of("XDG_CONFIG_HOME", directory.toString()));
    primary = newCluster("prod");
  }

  Cluster newCluster(String name) {
    clusters.add(new Cluster(this, name, clusters.size() + 1));
    return clusters.getLast();
  }

  /// The primary, and its mirror if it has one.
  List<Cluster> clusters() {
    return Stream.concat(Stream.of(primary), Stream.ofNullable(mirror)).toList();
  }

  Stream<Host> hosts() {
    return clusters().stream().flatMap(it -> it.hosts.stream());
  }

  /// Kafka's clients with the applications' credentials.
  Clients applicationClients() {
    return applicationClients(
        sharedName == null ? primary.bootstrap(shape.passwords()) : sharedName.address());
  }

  Clients applicationClients(String bootstrap) {
    Cluster issuer = sharedName == null ? primary : clusters.getFirst();
    return Cluster.clients(
        bootstrap,
        shape.passwords()
            ? issuer.passwordSettings(Applications.USER, password)
            : issuer.certificateSettings(issuer.certificate(Applications.USER)));
  }

  /// Points the shared name, if there is one, at the primary's brokers.
  void updateName() {
    if (sharedName != null) {
      sharedName.moveTo(primary.bootstrap(shape.passwords()));
    }
  }

  /// Whether the help of a command has this word. `millrace.command` may name an earlier release.
  boolean offers(String command, String word) {
    return commands.run(List.of((command + " --help").split(" ")), "").out().contains(word);
  }

  /// Runs a command on the administrator's machine, and logs it unless it fails again.
  Program.Ended run(List<String> words, String input) {
    boolean retry = words.equals(failedCommand);
    if (!retry) {
      log("millrace %s", String.join(" ", words));
    }
    Program.Ended ended = commands.run(words, input);
    failedCommand = ended.exitCode() == 0 ? List.of() : words;
    if (ended.exitCode() == 0 ? retry || !ended.err().isBlank() : !retry) {
      log("  exits with %s %s", ended.exitCode(), ended.err().strip());
    }
    return ended;
  }

  /// A command on the administrator's machine as a process of its own.
  Program process(Version version, List<String> words) {
    return version
        .command(words.toArray(String[]::new))
        .with("XDG_CONFIG_HOME", directory.toString())
        .within(Wait.PATIENCE);
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void log(String format, Object... arguments) {
    String line = format.formatted(arguments).replace(directory + "/", "");
    System.out.printf("%6.1f  %s%n", (System.nanoTime() - startNs) / 1e9, line);
  }

  @Override
  public void close() throws IOException {
    try (mounts;
        commands;
        var _ = sharedName) {
      clusters.forEach(Cluster::close);
      applications.abort();
    }
  }
}
