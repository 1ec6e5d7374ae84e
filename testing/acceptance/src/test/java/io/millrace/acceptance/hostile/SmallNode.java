package io.millrace.acceptance.hostile;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/// A node in the foreground (`millrace start`) with the launcher's flags, a small heap and little
/// direct memory. The test knows its process, and what that used at most.
final class SmallNode implements AutoCloseable {
  /// For the whole process: heap, direct memory, code, classes, threads, native libraries.
  private static final long MOST_KB = 512 * 1024;

  private static final String MEMORY = "-Xmx128m -XX:MaxDirectMemorySize=64m";

  private final NodeProcess node = new NodeProcess(Suite.scratchDirectory("small-node"));
  private final Clients clients = new Clients(bootstrap());

  /// A node whose id no random request names.
  SmallNode() {
    this("", "");
  }

  /// @param listeners that it has besides, each after a comma
  /// @param settings further lines of its properties
  SmallNode(String listeners, String settings) {
    node.with(
        """
        node.id=1701001
        controller.quorum.voters=1701001@127.0.0.1:%2$d
        listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d%4$s
        metrics.listener=127.0.0.1:%3$d
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=3
        transaction.state.log.replication.factor=1
        transaction.state.log.num.partitions=3
        group.initial.rebalance.delay.ms=0
        log.cleaner.backoff.ms=500
        %5$s
        """
            .formatted(port(), node.port("CONTROLLER"), node.port("METRICS"), listeners, settings));
  }

  /// Starts it, for the first time or again, and waits until it serves.
  SmallNode start() {
    node.jvmOptions(MEMORY).start();
    try (Admin admin = Millrace.admin(bootstrap())) {
      Await.untilTrue(
          "the node serves",
          () -> {
            mustLive();
            return !Clients.get(admin.describeCluster().nodes()).isEmpty();
          });
    }
    return this;
  }

  /// Starts it unless it runs: a test that ended it has failed already.
  void ensureRunning() {
    if (!node.isAlive()) {
      start();
    }
  }

  String bootstrap() {
    return "127.0.0.1:" + port();
  }

  int port() {
    return node.port("PLAINTEXT");
  }

  URI metrics() {
    return URI.create("http://127.0.0.1:" + node.port("METRICS") + "/metrics");
  }

  Clients clients() {
    return clients;
  }

  /// Fails unless the process that was started still runs, within its memory and without a fault.
  void mustBeWell() {
    mustLive();
    long faults = faults();
    if (faults != 0) {
      throw new AssertionError(faults + " faults in handlers:\n" + errors());
    }
    long peakKb = peakKb();
    if (peakKb > MOST_KB) {
      throw new AssertionError("the process used " + peakKb / 1024 + " MB");
    }
  }

  /// What it has logged.
  String log() {
    return node.output();
  }

  private void mustLive() {
    if (!node.running().isAlive()) {
      throw new AssertionError("the node ended:\n" + node.running().out() + errors());
    }
  }

  /// What it logged as errors, each with the beginning of its stack.
  private String errors() {
    List<String> lines = node.running().err().lines().toList();
    return IntStream.range(0, lines.size())
        .filter(i -> lines.get(i).contains(" ERROR "))
        .mapToObj(i -> String.join("\n", lines.subList(i, Math.min(i + 12, lines.size()))))
        .limit(8)
        .collect(Collectors.joining("\n"));
  }

  private long faults() {
    String name = "millrace_handler_faults_total ";
    try (InputStream in = metrics().toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(name))
          .mapToLong(line -> Math.round(Double.parseDouble(line.substring(name.length()))))
          .findFirst()
          .orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The most memory that the process has had resident.
  long peakKb() {
    Path status = Path.of("/proc", Long.toString(node.running().handle().pid()), "status");
    try {
      return Files.readAllLines(status).stream()
          .filter(line -> line.startsWith("VmHWM:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .findFirst()
          .orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Ends it with SIGTERM.
  void stop() {
    node.stop();
  }

  @Override
  public void close() {
    clients.close();
    node.close();
    Suite.delete(node.directory());
  }
}
