package io.millrace.acceptance.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.NodeProcess;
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

/// Configures a node with a small heap and little direct memory, and checks how it fares.
final class LittleMemory {
  /// For the whole process: heap, direct memory, code, classes, threads, native libraries.
  private static final long MOST_KB = 512 * 1024;

  private static final String MEMORY = "-Xmx128m -XX:MaxDirectMemorySize=64m";

  private LittleMemory() {}

  /// A node whose id no random request names.
  ///
  /// @param listeners that it has besides, each after a comma
  /// @param settings further lines of its properties
  static NodeProcess node(String listeners, String settings) {
    var node = NodeProcess.temporary().jvmOptions(MEMORY);
    return node.with(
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
            .formatted(
                node.port("PLAINTEXT"),
                node.port("CONTROLLER"),
                node.port("METRICS"),
                listeners,
                settings));
  }

  static URI metrics(NodeProcess node) {
    return URI.create("http://127.0.0.1:" + node.port("METRICS") + "/metrics");
  }

  /// Fails unless the process that was started still runs, within its memory and without a fault.
  static void mustBeWell(NodeProcess node) {
    assertThat(node.isAlive()).as(() -> "the node runs:\n" + node.output()).isTrue();
    long faults = faults(node);
    if (faults != 0) {
      throw new AssertionError(faults + " faults in handlers:\n" + errors(node));
    }
    long peakKb = peakKb(node);
    if (peakKb > MOST_KB) {
      throw new AssertionError("the process used " + peakKb / 1024 + " MB");
    }
  }

  /// What it logged as errors, each with the beginning of its stack.
  private static String errors(NodeProcess node) {
    List<String> lines = node.running().err().lines().toList();
    return IntStream.range(0, lines.size())
        .filter(i -> lines.get(i).contains(" ERROR "))
        .mapToObj(i -> String.join("\n", lines.subList(i, Math.min(i + 12, lines.size()))))
        .limit(8)
        .collect(Collectors.joining("\n"));
  }

  private static long faults(NodeProcess node) {
    String name = "millrace_handler_faults_total ";
    try (InputStream in = metrics(node).toURL().openStream()) {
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
  static long peakKb(NodeProcess node) {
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
}
