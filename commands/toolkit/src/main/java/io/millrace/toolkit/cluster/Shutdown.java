package io.millrace.toolkit.cluster;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.process.OsProcess;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Stops the nodes of a local cluster, and deletes its files on request.
public final class Shutdown {
  private Shutdown() {}

  /// Asks all nodes to end and waits.
  ///
  /// @return the nodes that had to be killed
  public static List<ClusterNode> run(Console console, List<ClusterNode> nodes, int timeoutSeconds)
      throws InterruptedException {
    try (var _ = Progress.show(console, () -> "waiting for nodes to stop")) {
      List<OsProcess> killed =
          OsProcess.stopAll(
              nodes.stream().map(ClusterNode::process).toList(),
              Duration.ofSeconds(timeoutSeconds));
      return nodes.stream().filter(node -> killed.contains(node.process())).toList();
    }
  }

  /// Deletes what the cluster made, and the directory if nothing else lies in it.
  public static void wipe(ClusterState cluster) {
    try {
      for (ClusterNode node : cluster.nodes()) {
        deleteTree(node.dir());
      }
      for (Path file : cluster.ownFiles()) {
        Files.deleteIfExists(file);
      }
      Files.deleteIfExists(cluster.directory());
    } catch (DirectoryNotEmptyException _) {
      // Somebody else's files stay.
    } catch (IOException e) {
      throw CommandFailure.failed("cannot delete all of " + cluster.directory() + ": " + e, "");
    }
  }

  private static void deleteTree(Path root) throws IOException {
    if (!Files.exists(root)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
