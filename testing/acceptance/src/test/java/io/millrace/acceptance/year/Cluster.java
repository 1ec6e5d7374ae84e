package io.millrace.acceptance.year;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/// A cluster that `millrace cluster init` wrote, and the administrator's commands for it.
final class Cluster implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// The differences from a production cluster: fewer internal partitions, shorter waits, and a
  /// journal and a floor of free space that suit small disks.
  private static final String SETTINGS =
      """
      offsets.topic.num.partitions=2
      transaction.state.log.num.partitions=2
      share.coordinator.state.topic.num.partitions=1
      rlmm.config.remote.log.metadata.topic.num.partitions=2
      group.initial.rebalance.delay.ms=0
      group.consumer.min.heartbeat.interval.ms=1000
      group.consumer.heartbeat.interval.ms=1000
      group.consumer.min.session.timeout.ms=10000
      group.consumer.session.timeout.ms=10000
      group.share.min.heartbeat.interval.ms=1000
      group.share.heartbeat.interval.ms=1000
      group.share.min.session.timeout.ms=10000
      group.share.session.timeout.ms=10000
      leader.return.delay.ms=2000
      log.cleaner.backoff.ms=1000
      log.retention.check.interval.ms=1000
      log.segment.delete.delay.ms=1000
      log.journal.bytes=1048576
      log.dir.min.free.bytes=2097152
      """;

  /// Also the name of the profile.
  final String name;

  /// The administrator's folder.
  final Path folder;

  /// Those that belong to the cluster, whether they run or not.
  final List<Host> hosts = new ArrayList<>();

  private final Site site;
  private final int network;
  private final Map<String, String> zones = new LinkedHashMap<>();
  private String id = "";
  private @Nullable Clients administrator;

  /// @param network the third byte of the hosts' addresses
  Cluster(Site site, String name, int network) {
    this.site = site;
    this.name = name;
    this.network = network;
    folder = site.directory.resolve(name);
  }

  /// Writes the folders, and installs them on the hosts.
  void init(int brokers, int dedicatedControllers, List<String> settings, Version version)
      throws IOException {
    List<String> words = new ArrayList<>(List.of("cluster", "init", "--json"));
    words.addAll(newHosts(brokers));
    if (dedicatedControllers > 0) {
      words.add("--controllers=" + String.join(",", newHosts(dedicatedControllers)));
    }
    Path home = site.directory.resolve("{host}");
    words.addAll(
        List.of("--dir=" + folder, "--base-port=" + site.port, "--config-dir=" + home + "/etc"));
    Stream<String> paths =
        Stream.of(
            IntStream.range(0, site.shape.disks())
                .mapToObj(it -> home + "/disk" + it + "/data")
                .collect(joining(",", "log.dirs=", "")),
            "audit.log.file=" + home + "/audit.log",
            "metrics.listener={host}:" + (site.port + 4));
    Stream<String> given = System.getProperty("year.settings", "").replace(';', '\n').lines();
    Stream.of(paths, SETTINGS.lines(), settings.stream(), given)
        .flatMap(it -> it)
        .forEach(it -> words.add("--set=" + it));
    Program.Ended written =
        version == Version.CURRENT
            ? site.commands.run(words, "")
            : site.process(version, words).run();
    install(written.expectSuccess().out(), version);
  }

  private List<String> newHosts(int count) {
    return IntStream.range(0, count).mapToObj(it -> newHost(site.shape.zone(it))).toList();
  }

  /// The address of the host with this number, counted from 1 with the brokers first.
  String address(int number) {
    return "127.0." + network + "." + number;
  }

  /// An unused address, as `cluster init` takes it.
  String newHost(String zone) {
    String address = address(zones.size() + 1);
    zones.put(address, zone);
    return zone.isEmpty() ? address : address + "=" + zone;
  }

  /// Creates the hosts whose folders `cluster init --json` has written, and returns them.
  List<Host> install(String output, Version version) throws IOException {
    JsonNode plan = JSON.readTree(output);
    id = plan.path("cluster_id").asText();
    List<Host> added = new ArrayList<>();
    for (JsonNode node : plan.path("nodes")) {
      if (node.path("written").asBoolean()) {
        added.add(new Host(site, node, zones.get(node.path("host").asText()), version));
      }
    }
    hosts.addAll(added);
    installFiles();
    return added;
  }

  /// Copies each host's folder to the host.
  void installFiles() throws IOException {
    for (Host host : hosts) {
      host.install(folder.resolve(host.address));
    }
  }

  String id() {
    return id;
  }

  List<Host> brokers() {
    return hosts.stream().filter(it -> it.broker).toList();
  }

  List<Host> controllers() {
    return hosts.stream().filter(it -> it.controller).toList();
  }

  /// Starts or continues all nodes, and waits until they are ready.
  void resume() {
    hosts.forEach(Host::resume);
    hosts.forEach(Host::awaitReady);
  }

  String bootstrap(boolean passwords) {
    int port = site.port + (passwords ? 3 : 0);
    return brokers().stream().map(it -> it.address + ":" + port).collect(joining(","));
  }

  String controllerEndpoint(Host host) {
    return host.address + ":" + (site.port + 1);
  }

  /// Kafka's clients with the administrator's certificate.
  Clients administrator() {
    if (administrator == null) {
      administrator = withCertificate(certificate("admin"));
    }
    return administrator;
  }

  void closeAdministrator() {
    if (administrator != null) {
      administrator.close();
      administrator = null;
    }
  }

  Path certificate(String user) {
    return folder.resolve(user + ".pem");
  }

  Clients withCertificate(Path file) {
    return clients(bootstrap(false), certificateSettings(file));
  }

  Map<String, String> certificateSettings(Path file) {
    Map<String, String> settings = trustSettings();
    settings.put("security.protocol", "SSL");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", file.toString());
    return settings;
  }

  Clients withPassword(String user, String password) {
    return clients(bootstrap(true), passwordSettings(user, password));
  }

  Map<String, String> passwordSettings(String user, String password) {
    Map<String, String> settings = trustSettings();
    settings.put("security.protocol", "SASL_SSL");
    settings.put("sasl.mechanism", "SCRAM-SHA-512");
    settings.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=\"%s\";"
            .formatted(user, password));
    return settings;
  }

  private Map<String, String> trustSettings() {
    String ca = folder.resolve("ca.pem").toString();
    return new TreeMap<>(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", ca));
  }

  static Clients clients(String bootstrap, Map<String, String> security) {
    Map<String, Object> settings = new HashMap<>(security);
    settings.put("request.timeout.ms", 10_000);
    settings.put("metadata.max.age.ms", 10_000);
    settings.put("enable.metrics.push", false);
    return new Clients(bootstrap, settings);
  }

  /// Runs a command that must succeed, and returns its output.
  String run(String format, Object... arguments) {
    return attempt(format, arguments).expectSuccess().out();
  }

  void runWithInput(String input, String command) {
    site.run(addressed(List.of(command.split(" "))), input).expectSuccess();
  }

  Program.Ended attempt(String format, Object... arguments) {
    return attempt(List.of(format.formatted(arguments).split(" ")));
  }

  /// Repeats a command whose review has timed out, as it may on an overloaded machine.
  Program.Ended attempt(List<String> words) {
    return Wait.until(
        "the review is complete",
        () -> site.run(addressed(words), ""),
        it -> it.exitCode() == 0 || !it.err().matches("(?s).*requires consent.* unknown \\(.*"));
  }

  /// Adds the profile and a generous timeout to a command.
  List<String> addressed(List<String> words) {
    List<String> all = new ArrayList<>(words);
    if (!words.contains("--profile")) {
      all.addAll(List.of("--profile", name));
    }
    if (!words.getFirst().equals("health")) {
      all.addAll(List.of("--timeout", Long.toString(Wait.PATIENCE.toSeconds())));
    }
    return all;
  }

  /// The output of a command that changes nothing, whatever its exit status. It is not logged.
  JsonNode json(String command) throws IOException {
    var words = addressed(List.of((command + " --json").split(" ")));
    Program.Ended ended = site.commands.run(words, "");
    if (ended.out().isBlank()) {
      throw new IOException(ended.err());
    }
    return JSON.readTree(ended.out());
  }

  /// Waits until `health` reports a problem of this kind, and returns it.
  JsonNode awaitProblem(String kind) {
    Predicate<JsonNode> wanted = it -> it.path("kind").asText().equals(kind);
    JsonNode problems =
        Wait.until(
            "health reports " + kind,
            () -> json("health").path("problems"),
            all -> all.valueStream().anyMatch(wanted));
    return problems.valueStream().filter(wanted).findFirst().orElseThrow();
  }

  /// Waits for a problem of this kind, and runs the commands of its remedy.
  void remedy(String kind) {
    // It has a placeholder while a broker does not respond.
    String remedy =
        Wait.until(
            "the remedy is complete",
            () -> awaitProblem(kind).path("remedy").asText(),
            it -> !it.contains("HOST:PORT"));
    var commands = Pattern.compile("millrace ([^`&]+)").matcher(remedy).results().toList();
    assertThat(commands).as("commands in: %s", remedy).isNotEmpty();
    commands.forEach(it -> run("%s", it.group(1).strip()));
  }

  /// Waits until all nodes and replicas are back.
  void awaitHealthy() {
    if (isUpgraded()) {
      run("health --strict --wait %s", Wait.PATIENCE.toSeconds());
      return;
    }
    Wait.until(
        "the cluster is whole",
        () -> json("health"),
        it ->
            it.path("healthy").asBoolean()
                && it.path("under_replicated").asInt() == 0
                && !it.path("problems").toString().contains("broker_away"));
  }

  /// Until then `health --strict` fails, because older brokers lack some of its checks.
  boolean isUpgraded() {
    return hosts.stream().allMatch(it -> it.version == Version.CURRENT);
  }

  /// The partitions of all topics, including internal ones.
  Map<TopicPartition, TopicPartitionInfo> partitions() {
    // One broker may still list a topic that another has deleted.
    return Wait.until("the listed topics are described", this::describeTopics, _ -> true);
  }

  private Map<TopicPartition, TopicPartitionInfo> describeTopics() {
    var admin = administrator().admin();
    var names = Clients.get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
    Map<TopicPartition, TopicPartitionInfo> all =
        new TreeMap<>(Comparator.comparing(TopicPartition::toString));
    for (var topic : Clients.get(admin.describeTopics(names).allTopicNames()).values()) {
      topic
          .partitions()
          .forEach(it -> all.put(new TopicPartition(topic.name(), it.partition()), it));
    }
    return all;
  }

  /// The partitions that have a replica on this host.
  List<TopicPartition> replicasOn(Host host) {
    return partitions().entrySet().stream()
        .filter(it -> it.getValue().replicas().stream().anyMatch(node -> node.id() == host.id))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// An offset of each partition of these topics, once all of them have a leader.
  Map<TopicPartition, Long> offsets(Collection<String> topics, OffsetSpec spec) {
    Callable<Map<TopicPartition, Long>> query =
        () -> {
          var wanted =
              describeTopics().keySet().stream()
                  .filter(it -> topics.contains(it.topic()))
                  .collect(toMap(it -> it, _ -> spec));
          return Clients.get(administrator().admin().listOffsets(wanted).all()).entrySet().stream()
              .collect(toMap(Map.Entry::getKey, it -> it.getValue().offset()));
        };
    return Wait.until(
        "the offsets of " + topics,
        query,
        all -> all.keySet().stream().map(TopicPartition::topic).toList().containsAll(topics));
  }

  @Override
  public void close() {
    closeAdministrator();
    hosts.forEach(Host::kill);
  }
}
