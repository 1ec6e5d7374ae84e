package io.millrace.cli.node;

import io.millrace.cli.command.Logging;
import io.millrace.cli.environment.Mounts;
import io.millrace.cli.logging.LogFormat;
import io.millrace.cli.logging.ProcessLoggers;
import io.millrace.config.NodeConfig;
import io.millrace.toolkit.Console;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import org.slf4j.LoggerFactory;

/// The messages that a node adds in the container image.
final class ContainerMessages {
  /// Testcontainers and scripts wait for these lines of Kafka, some on standard output only.
  private static final List<String> STARTED =
      List.of("Transitioning from RECOVERY to RUNNING", "Kafka Server started");

  private ContainerMessages() {}

  static void onReady(Console console, NodeConfig config) {
    if (System.getenv("MILLRACE_CONTAINER") == null) {
      return;
    }
    var directories = new LinkedHashSet<>(config.logDirs());
    directories.add(config.metadataLogDir());
    Mounts.warnings(Path.of("/proc/self/mountinfo"), directories)
        .forEach(LoggerFactory.getLogger(ContainerMessages.class)::warn);
    for (String line : STARTED) {
      if (ProcessLoggers.ofThisProcess().format() == LogFormat.TEXT) {
        console.line("millrace: " + line);
      } else {
        Logging.announce(console, line);
      }
    }
    console.flush();
  }
}
