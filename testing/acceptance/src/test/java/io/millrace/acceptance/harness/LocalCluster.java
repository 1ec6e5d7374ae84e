package io.millrace.acceptance.harness;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Three nodes, or one, as a user starts them, by `millrace cluster start --nodes 3`. Registered as
/// an extension in a static field, they run for the tests of a class, and their directory goes with
/// them.
public final class LocalCluster implements BeforeAllCallback, AfterAllCallback {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final int size;
  private final Path directory;
  private final List<String> settings;
  private String bootstrap = "";
  private List<JsonNode> nodes = List.of();

  /// @param directory for the nodes; none is there yet
  /// @param settings `key=value` of every node; `{id}` is the node's id
  public LocalCluster(Path directory, String... settings) {
    this(3, directory, settings);
  }

  private LocalCluster(int size, Path directory, String... settings) {
    this.size = size;
    this.directory = directory;
    this.settings = List.of(settings);
  }

  /// One node in this directory.
  public static LocalCluster ofOne(Path directory, String... settings) {
    return new LocalCluster(1, directory, settings);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    start();
  }

  /// Starts them where nobody registered this as an extension.
  public void start() {
    start(Commands::run);
  }

  /// @param runner runs `cluster start`, whose environment the nodes inherit
  public void start(Function<List<String>, Program.Ended> runner) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "cluster", "start", "--nodes", "" + size, "--dir", directory.toString(), "--json"));
    settings.forEach(setting -> words.addAll(List.of("--set", setting)));
    Program.Ended started = runner.apply(words);
    JsonNode told = parse(started.expectSuccess().out());
    assertThat(started.lines()).as("the JSON on stdout").hasSize(1);
    bootstrap = told.path("bootstrap").asText();
    List<JsonNode> each = new ArrayList<>();
    told.path("nodes").forEach(each::add);
    nodes = List.copyOf(each);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    stop();
  }

  /// Ends them and deletes all that they have written.
  public void stop() {
    Commands.run(List.of("cluster", "stop", "--dir", directory.toString(), "--wipe"));
    Suite.delete(directory);
  }

  /// Where the nodes have their directories and output.
  public Path directory() {
    return directory;
  }

  public String bootstrap() {
    return bootstrap;
  }

  /// What `cluster start --json` says of each: its id, ports, pid and directory.
  public List<JsonNode> nodes() {
    return nodes;
  }

  /// Starts a broker that joins these nodes, and does not wait. The caller closes it.
  public NodeProcess addBroker(int id) {
    var controllers =
        nodes.stream().map(node -> "127.0.0.1:" + node.path("controller_port").asInt());
    try (Clients clients = new Clients(bootstrap)) {
      return new NodeProcess(directory)
          .with("process.roles", "broker")
          .with("node.id", id)
          .listeners("PLAINTEXT")
          .with("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT")
          .with("controller.quorum.bootstrap.servers", controllers.collect(joining(",")))
          .with("log.dirs", directory.resolve("disk-" + id))
          .start("--cluster-id", Clients.get(clients.admin().describeCluster().clusterId()));
    }
  }

  /// Kills a node (SIGKILL).
  public void kill(int node) {
    onNode("kill", node);
  }

  /// Ends a node cleanly, where it runs, and starts it again.
  public void restart(int node) {
    onNode("restart", node);
  }

  private void onNode(String action, int node) {
    Commands.run(List.of("cluster", action, "--dir", directory.toString(), "--node", "" + node))
        .expectSuccess();
  }

  /// The output of a command that succeeds on this cluster.
  public String millrace(String... words) {
    return run(words).expectSuccess().out();
  }

  /// What a command with `--json` says.
  public JsonNode json(String... words) {
    String[] all = Arrays.copyOf(words, words.length + 1);
    all[words.length] = "--json";
    return parse(millrace(all));
  }

  /// The same where it prints an object a line.
  public List<JsonNode> jsonLines(String... words) {
    String[] all = Arrays.copyOf(words, words.length + 1);
    all[words.length] = "--json";
    return millrace(all).lines().map(LocalCluster::parse).toList();
  }

  /// A command on this cluster, whatever comes of it.
  public Program.Ended run(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("-b", bootstrap));
    if (!all.contains("--timeout")) {
      all.addAll(List.of("--timeout", "60"));
    }
    awaitMetadata();
    Program.Ended ended = Commands.run(all);
    awaitMetadata();
    return ended;
  }

  /// Waits until the changes so far are visible at every running node.
  public void awaitMetadata() {
    if (size > 1) {
      MetadataBarrier.await(nodes.stream().map(node -> node.path("port").asInt()).toList());
    }
  }

  /// The first partition of a topic, as `topic describe` shows it.
  public JsonNode partition(String topic) {
    return json("topic", "describe", topic, "--no-offsets").path("partitions").path(0);
  }

  static JsonNode parse(String out) {
    try {
      return JSON.readTree(out);
    } catch (JsonProcessingException e) {
      throw new AssertionError("not JSON: " + out, e);
    }
  }
}
