package io.millrace.cli.node;

import io.millrace.cli.command.Logging;
import io.millrace.cli.environment.KafkaEnvironment;
import io.millrace.console.WebConsole;
import io.millrace.server.Node;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.input.NodeProperties;
import io.millrace.toolkit.process.Children;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.network.ListenerName;
import org.jspecify.annotations.Nullable;

/// `millrace aot-train FILE`: the run that the launcher makes the AOT caches from. Starts a node in
/// a directory that is deleted afterwards, has the common commands talk to it ([AotTrainCommands]),
/// and starts it again on what they left, so that the cache knows the classes of first starts and
/// of later ones. Between the two, three nodes form a cluster here, and each is stopped and killed
/// under load ([AotTrainCluster]): a partition's leader, and the quorum's, is replaced at once only
/// by a node that need not load the classes for it first.
///
/// The commands run in a JVM of their own and make a cache of their own: the JVM loads and links
/// every class of its cache before `main`, and a node has no use for a client's.
public final class AotTrainCommand implements Callable<Integer> {
  private static final String OWN_CACHE = "-XX:AOTCacheOutput=";
  private static final String SCRAPE = "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final int SCRAPE_PATIENCE_MS = 120_000;

  private final Console console;
  private final Class<?> main;
  private final Path commandsCache;

  /// @param main what the commands are run by
  /// @param commandsCache the file for the commands' cache
  public AotTrainCommand(Console console, Class<?> main, Path commandsCache) {
    this.console = console;
    this.main = main;
    this.commandsCache = commandsCache;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Logging.forNode(console.err());
    try (var temporary = TemporaryDirectory.create("millrace-aot-train")) {
      Path directory = temporary.path();
      Map<String, String> properties = NodeProperties.local(1, 0, 0, directory);
      properties.put("offsets.topic.num.partitions", "1");
      properties.put("log.retention.check.interval.ms", "1000");
      // At the console's address, the console would serve the metrics.
      properties.put("metrics.listener", "localhost:0");
      properties.put("console.listener", "127.0.0.1:0");
      Path file = Files.writeString(directory.resolve("server.properties"), "node.id=1\n");
      SecretAdvice.on(file, NodeProperties.read(file), List.of());
      KafkaEnvironment.read(Map.of("KAFKA_NODE_ID", "1"), properties, directory);
      Files.delete(file);
      PlainStart.of(console, "start", "-c", "server.properties");
      PlainStart.of(console, "dev", "--port", "9092");
      int status = run(properties, node -> use(node, directory));
      return status == ExitCode.OK ? run(properties, _ -> ExitCode.OK) : status;
    }
  }

  /// A cluster that fails, for want of time on a busy machine, leaves a cache that knows fewer
  /// classes: no reason to have none. It is said in the log of the run.
  private void trainCluster(Path directory) throws InterruptedException {
    try {
      int status = new AotTrainCluster(directory, this::commands).run();
      if (status != ExitCode.OK) {
        console.note("the training of a cluster ended with " + status);
      }
    } catch (CommandFailure | IOException e) {
      console.note("the training of a cluster failed: " + e);
    }
  }

  /// What is done with a node that serves.
  private interface Use {
    /// @return an exit status
    int of(Node node) throws IOException, InterruptedException;
  }

  private static int run(Map<String, String> properties, Use use)
      throws IOException, InterruptedException {
    try (Node node = NodeProcess.start(properties, new FormatChoices());
        WebConsole _ = NodeProcess.serveConsole(node, null)) {
      return node.awaitReady() ? use.of(node) : ExitCode.FAILED;
    }
  }

  /// The node lives on while the cluster is trained, long enough for its regular duties to run.
  private int use(Node node, Path directory) throws IOException, InterruptedException {
    int status =
        Children.start(commands(commandsCache, "127.0.0.1:" + port(node)).inheritIO()).waitFor();
    if (status == ExitCode.OK) {
      scrape(node);
      trainCluster(directory);
    }
    return status;
  }

  /// As Prometheus does. The first scrape runs partly on the loops of clients.
  private static void scrape(Node node) throws IOException {
    try (Socket socket = new Socket("localhost", node.metricsPort())) {
      socket.setSoTimeout(SCRAPE_PATIENCE_MS);
      socket.getOutputStream().write(SCRAPE.getBytes(StandardCharsets.US_ASCII));
      if (socket.getInputStream().read() < 0) {
        throw new IOException("the node closed the training's scrape without a response");
      }
    }
  }

  static int port(Node node) {
    Integer port = node.ports().get(new ListenerName("PLAINTEXT"));
    if (port == null) {
      throw CommandFailure.failed("no PLAINTEXT listener: " + NodeProcess.describe(node), "");
    }
    return port;
  }

  /// The commands of the training, as a process of their own.
  ///
  /// @param cache where the cache goes that is made of it, null for none
  private ProcessBuilder commands(@Nullable Path cache, String... words) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
      if (!flag.startsWith(OWN_CACHE)) {
        command.add(flag);
      }
    }
    // Commands end too soon to gain from profiles, and C2 would take CPU time from the nodes.
    command.addAll(
        cache == null
            ? List.of("-XX:TieredStopAtLevel=1")
            : List.of(OWN_CACHE + cache, "-XX:-AOTRecordTraining"));
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add(main.getName());
    command.add("aot-train-commands");
    command.addAll(List.of(words));
    return new ProcessBuilder(command);
  }
}
