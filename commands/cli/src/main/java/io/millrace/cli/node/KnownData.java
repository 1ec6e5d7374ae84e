package io.millrace.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.NodeConfig;
import io.millrace.metadata.format.ClusterFormatter;
import io.millrace.metadata.format.MetaPropertiesFile;
import io.millrace.runtime.real.LocalFiles;
import io.millrace.server.FormatOptions;
import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.raft.QuorumConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Keeps a node that formats itself from starting another cluster while its data is elsewhere,
/// usually on a disk that is not mounted.
///
/// Each start leaves a marker in the host's state directory, with the cluster id and the volume of
/// the metadata directory. If the two share a volume, it also leaves a hard link to
/// `meta.properties`. An empty directory was wiped on purpose only if it is on the same volume, and
/// no moved folder shares that link.
final class KnownData {
  private final List<Path> stateDirs;

  /// @param stateDirs see [FirstStart#stateDirs]
  KnownData(List<Path> stateDirs) {
    this.stateDirs = stateDirs;
  }

  /// @param given a cluster id there is the operator's consent
  /// @throws CommandFailure if the node must not start
  void check(NodeConfig config, FormatOptions given) {
    if (given.clusterId() != null || !formatsItself(config)) {
      return;
    }
    Path directory = directory(config);
    for (Path stateDir : stateDirs) {
      Path marker = marker(stateDir, directory);
      try {
        if (Files.exists(marker) && hiddenCluster(marker, directory) instanceof String clusterId) {
          throw CommandFailure.failed(
              "%s lacks the data of cluster %s, but %s shows that it has run before"
                  .formatted(directory, clusterId, marker),
              MetaPropertiesFile.read(LocalFiles.disk(), directory) instanceof MetaPropertiesFile it
                  ? "it has the data of cluster %s. Mount the right disk, or else delete %s"
                      .formatted(it.clusterId(), marker)
                  : "if a disk is not mounted, mount it. To start without that data, delete "
                      + marker);
        }
      } catch (IOException e) {
        throw CommandFailure.failed(
            "the node cannot tell whether " + directory + " has its data: " + e,
            "correct that, or delete " + marker);
      } catch (MetaPropertiesFile.Malformed _) {
        return; // The start reports it.
      }
    }
  }

  /// The id of the marker's cluster, if its data may exist elsewhere.
  private static @Nullable String hiddenCluster(Path marker, Path directory)
      throws IOException, MetaPropertiesFile.Malformed {
    String known = Files.readString(marker);
    String clusterId = known.lines().findFirst().orElse("");
    MetaPropertiesFile present = MetaPropertiesFile.read(LocalFiles.disk(), directory);
    if (present != null && present.clusterId().equals(clusterId)) {
      return null;
    }
    boolean moved =
        present == null
            && Files.exists(link(marker))
            && (int) Files.getAttribute(link(marker), "unix:nlink") > 1;
    return moved || !known.equals(text(clusterId, directory)) ? clusterId : null;
  }

  /// Call once the directories are formatted. A failure does not stop the node.
  void record(NodeConfig config) {
    if (!formatsItself(config)) {
      return;
    }
    Path directory = directory(config);
    Path stateDir = FirstStart.writable(stateDirs);
    Path marker = marker(stateDir, directory);
    try {
      // The service's home is its log directory, in which Kafka tolerates no other folder.
      if (config.logDirs().stream().anyMatch(it -> stateDir.startsWith(it.toAbsolutePath()))) {
        throw new IOException("it is in a log directory; create " + stateDirs.getFirst());
      }
      if (MetaPropertiesFile.read(LocalFiles.disk(), directory) instanceof MetaPropertiesFile it) {
        String text = text(it.clusterId(), directory);
        if (!Files.exists(marker) || !Files.readString(marker).equals(text)) {
          ClusterFormatter.createDurably(LocalFiles.disk(), stateDir);
          LocalFiles.disk().replace(marker, text.getBytes(UTF_8));
        }
        maybeLink(link(marker), directory.resolve("meta.properties"));
      }
    } catch (IOException | MetaPropertiesFile.Malformed e) {
      LoggerFactory.getLogger(KnownData.class)
          .warn(
              "Cannot write {}, which prevents the formatting of an empty disk: {}",
              marker,
              e.toString());
    }
  }

  private static void maybeLink(Path link, Path file) throws IOException {
    Files.deleteIfExists(link);
    try {
      Files.createLink(link, file);
    } catch (FileSystemException _) {
      // The data has a volume of its own, which the marker names.
    }
  }

  /// Other nodes refuse an empty directory anyway.
  private static boolean formatsItself(NodeConfig config) {
    return config.roles().controller()
        && config.values().getList(QuorumConfig.QUORUM_BOOTSTRAP_SERVERS_CONFIG).isEmpty()
        && config.values().getList(QuorumConfig.QUORUM_VOTERS_CONFIG).stream()
            .allMatch(voter -> voter.startsWith(config.nodeId() + "@"));
  }

  private static Path directory(NodeConfig config) {
    return config.metadataLogDir().toAbsolutePath().normalize();
  }

  private static Path marker(Path stateDir, Path directory) {
    return stateDir.resolve("data-" + UUID.nameUUIDFromBytes(directory.toString().getBytes(UTF_8)));
  }

  private static Path link(Path marker) {
    return marker.resolveSibling(marker.getFileName() + ".link");
  }

  private static String text(String clusterId, Path directory) throws IOException {
    return clusterId + "\n" + directory + "\n" + volume(directory) + "\n";
  }

  /// The mount point and its device. Device names can change places at a boot, so the age of the
  /// mounted folder counts too, except for a file system that each boot empties.
  private static String volume(Path directory) throws IOException {
    Path path = directory;
    while (!Files.exists(path) && path.getParent() instanceof Path parent) {
      path = parent;
    }
    path = path.toRealPath();
    FileStore store = Files.getFileStore(path);
    while (path.getParent() instanceof Path parent && Files.getFileStore(parent).equals(store)) {
      path = parent;
    }
    var root = Files.readAttributes(path, BasicFileAttributes.class);
    // A file system without creation times reports the last change instead.
    return store.type().equals("tmpfs") || root.creationTime().equals(root.lastModifiedTime())
        ? store.toString()
        : store + " " + root.creationTime();
  }
}
