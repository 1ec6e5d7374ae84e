package io.millrace.cli.cluster;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/// The cluster's directory, which names the cluster in every command.
final class DirectoryOption {
  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description =
          "The cluster's directory: data, output, cluster.json (default: ./millrace-cluster).")
  Path dir = Path.of("millrace-cluster");

  Path absolute() {
    return dir.toAbsolutePath().normalize();
  }
}
