package io.millrace.cli.node;

import io.millrace.server.Node;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.input.NodeProperties;
import io.millrace.toolkit.process.Children;
import io.millrace.toolkit.process.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Three nodes of this process as a cluster, for the AOT cache. They serve small requests and
/// transactions, which yields the method profiles. Then each is stopped, and later killed, while
/// another process writes keyed records. So a node has done all that a failover asks of it.
///
/// The first class that the cache lacks makes the JVM open the jars before it. That holds an event
/// loop for some 40 ms, while clients wait. `-Xlog:class+load` names such classes.
///
/// Used by one thread.
final class AotTrainCluster {
  private static final int NODES = 3;
  private static final int PATIENCE_SECONDS = 120;
  private static final int POLL_MS = 100;

  /// Between two records. They come all the time and quickly: a leader that is stopped has some
  /// that not all followers have, so that the others cut their logs.
  private static final long PACE_NANOS = 300_000;

  /// Between two blows: followers settle.
  private static final int CALM_MS = 1_000;

  /// The other nodes find a node dead in this time, and take its partitions.
  private static final int ABSENT_MS = 300;

  /// ApiVersions of version 0 without a client id, with its size.
  private static final byte[] API_VERSIONS = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, -1, -1};

  /// The commands that write, as a process.
  interface Commands {
    ProcessBuilder with(@Nullable Path cache, String... words);
  }

  private final Path directory;
  private final Commands commands;
  private final Node[] nodes = new Node[NODES];
  private final List<Map<String, String>> properties = new ArrayList<>();
  private final FormatChoices format = new FormatChoices();
  private volatile boolean enough;

  AotTrainCluster(Path directory, Commands commands) {
    this.directory = directory;
    this.commands = commands;
  }

  /// @return an exit status
  int run() throws IOException, InterruptedException {
    plan();
    try {
      for (int i = 0; i < NODES; i++) {
        nodes[i] = NodeProcess.start(properties.get(i), format);
      }
      for (Node node : nodes) {
        awaitReady(node);
      }
      Process writer =
          Children.start(
              commands
                  .with(null, "--replicated", bootstrap())
                  .redirectError(ProcessBuilder.Redirect.INHERIT));
      awaitLoad(writer);
      Thread feed = Thread.ofPlatform().name("feed").start(() -> feed(writer.getOutputStream()));
      try {
        TimeUnit.MILLISECONDS.sleep(CALM_MS);
        restartEach(Node::close);
        restartEach(Node::abort);
        resetConnection(nodes[0]);
      } finally {
        enough = true;
        feed.join();
      }
      if (!writer.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
        writer.destroyForcibly();
        return ExitCode.FAILED;
      }
      return writer.exitValue();
    } finally {
      close();
    }
  }

  /// The writer prints a line after its load. If it exits instead, its status tells.
  private static void awaitLoad(Process writer) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (writer.isAlive()
        && writer.getInputStream().available() == 0
        && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    }
  }

  private void restartEach(Consumer<Node> end) throws InterruptedException {
    for (int i = 0; i < NODES; i++) {
      end.accept(nodes[i]);
      TimeUnit.MILLISECONDS.sleep(ABSENT_MS);
      nodes[i] = NodeProcess.start(properties.get(i), format);
      awaitReady(nodes[i]);
      TimeUnit.MILLISECONDS.sleep(CALM_MS);
    }
  }

  /// Ends a connection by a reset, as the kernel does for a killed process with unread requests.
  private static void resetConnection(Node node) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", AotTrainCommand.port(node))) {
      socket.setSoTimeout(PATIENCE_SECONDS * 1_000);
      socket.setSoLinger(true, 0);
      socket.getOutputStream().write(API_VERSIONS);
      // The response shows that the node reads this connection.
      if (socket.getInputStream().read() < 0) {
        throw new IOException("the node closed the training's connection without a response");
      }
    }
  }

  /// All at once: the last ones of a cluster wait in vain for a controller.
  private void close() throws InterruptedException {
    List<Thread> ends = new ArrayList<>();
    for (Node node : nodes) {
      if (node != null) {
        ends.add(Thread.ofPlatform().start(node::close));
      }
    }
    for (Thread end : ends) {
      end.join();
    }
  }

  private void plan() throws IOException {
    List<Integer> ports = FreePorts.choose(2 * NODES);
    List<Integer> controllers = ports.subList(NODES, 2 * NODES);
    format.clusterId = Uuid.randomUuid().toString();
    format.initialControllers =
        IntStream.range(0, NODES)
            .mapToObj(i -> (i + 1) + "@127.0.0.1:" + controllers.get(i) + ":" + Uuid.randomUuid())
            .collect(Collectors.joining(","));
    for (int i = 0; i < NODES; i++) {
      Map<String, String> node =
          NodeProperties.local(
              i + 1, ports.get(i), controllers.get(i), directory.resolve("node-" + (i + 1)));
      node.put(
          "controller.quorum.bootstrap.servers",
          controllers.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
      node.put("default.replication.factor", "3");
      node.put("min.insync.replicas", "2");
      node.put("offsets.topic.num.partitions", "3");
      node.put("transaction.state.log.num.partitions", "3");
      node.put("group.initial.rebalance.delay.ms", "0");
      properties.add(node);
    }
  }

  private String bootstrap() {
    return properties.stream()
        .map(node -> String.valueOf(node.get("listeners")).replaceAll("PLAINTEXT://|,.*", ""))
        .collect(Collectors.joining(","));
  }

  private static void awaitReady(Node node) throws InterruptedException {
    if (!node.awaitReady()) {
      throw CommandFailure.failed("a node of the AOT training run did not become ready", "");
    }
  }

  /// Writes until there is enough. Where the writer has ended, its exit status tells.
  private void feed(OutputStream records) {
    try (records) {
      for (int i = 0; !enough; i++) {
        records.write(("key-" + i + ":value-" + i + "\n").getBytes(StandardCharsets.UTF_8));
        records.flush();
        LockSupport.parkNanos(PACE_NANOS);
      }
    } catch (IOException e) {
      System.err.println("the training's producer closed its input: " + e.getMessage());
    }
  }
}
