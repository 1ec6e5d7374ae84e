package io.millrace.cli.node;

import io.millrace.config.NodeConfig;
import io.millrace.metadata.format.ClusterFormatter;
import io.millrace.metadata.format.MetaPropertiesFile;
import io.millrace.runtime.real.LocalFiles;
import io.millrace.server.FormatOptions;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.DataHome;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The format options in `first-start.properties`, which `millrace cluster init` writes beside a
/// node's configuration. They apply only to a node that has never run.
///
/// An empty directory may be a disk that is lost or not mounted, and the file may have been copied
/// again, so neither shows that a node is new. Two other records show that it is not:
/// 1. a marker in the host's state directory, which is outside the log directories;
/// 2. its registration in the cluster ([PeerRegistrations]), which survives a reinstalled host.
public final class FirstStart {
  public static final String FILE = "first-start.properties";

  /// The Debian package and the systemd unit create it.
  private static final Path SERVICE_STATE = Path.of("/var/lib/millrace-state");

  private static final String CLUSTER_ID = "cluster.id";
  private static final String INITIAL_CONTROLLERS = "initial.controllers";
  private static final String NEW_HOST = "new.host";
  private static final String PEERS = "peers";

  private final Path file;
  private final List<Path> stateDirs;
  private final String clusterId;
  private final String initialControllers;
  private final String newHost;
  private final List<String> peers;

  /// @param stateDirs a marker counts in any of them; it is written to the first that is writable,
  ///   or else to the last
  FirstStart(Path file, List<Path> stateDirs) {
    this.file = file;
    this.stateDirs = stateDirs;
    Map<String, String> values = NodeProperties.read(file);
    clusterId = values.getOrDefault(CLUSTER_ID, "");
    initialControllers = values.getOrDefault(INITIAL_CONTROLLERS, "");
    newHost = values.getOrDefault(NEW_HOST, "");
    peers =
        Stream.of(values.getOrDefault(PEERS, "").split(",")).filter(it -> !it.isBlank()).toList();
    if (!clusterId.matches("[\\w-]+")) {
      throw CommandFailure.usage(file + " has no valid " + CLUSTER_ID, "copy the file again");
    }
  }

  /// Null if the configuration file has none beside it.
  static @Nullable FirstStart beside(Path config) {
    Path file = config.resolveSibling(FILE);
    return Files.exists(file) ? new FirstStart(file, stateDirs()) : null;
  }

  /// Where this host may have markers.
  static List<Path> stateDirs() {
    return List.of(SERVICE_STATE, DataHome.resolve("state"));
  }

  /// The one that gets new markers.
  static Path writable(List<Path> stateDirs) {
    return stateDirs.stream().filter(Files::isWritable).findFirst().orElse(stateDirs.getLast());
  }

  /// The file's content.
  ///
  /// @param initialControllers empty for a broker, and for a controller that joins a running quorum
  /// @param newHost see [PeerRegistrations#find]
  /// @param peers see [PeerRegistrations#find]
  public static String text(
      String clusterId, String initialControllers, String newHost, String peers) {
    return "# Formats this node's empty directories, unless the host or a peer knows that it has run.\n"
        + (CLUSTER_ID + "=" + clusterId + "\n")
        + (initialControllers.isEmpty()
            ? ""
            : INITIAL_CONTROLLERS + "=" + initialControllers + "\n")
        + (newHost.isEmpty() ? "" : NEW_HOST + "=" + newHost + "\n")
        + (PEERS + "=" + peers + "\n");
  }

  /// The options for `start --check`, which contacts no peer and writes nothing.
  ///
  /// @param given on the command line; a cluster id or voters there replace this file
  /// @throws CommandFailure if the node must not start
  FormatOptions check(NodeConfig config, FormatOptions given) {
    if (given.clusterId() != null
        || given.initialControllers() != null
        || given.noInitialControllers()
        || !isEmpty(config)) {
      return given;
    }
    for (Path directory : stateDirs) {
      if (Files.exists(marker(directory, config))) {
        throw notNew(config, marker(directory, config) + " shows that it has run before");
      }
    }
    return new FormatOptions(
        clusterId,
        initialControllers.isEmpty() ? null : initialControllers,
        initialControllers.isEmpty() && config.roles().controller(),
        given.features(),
        given.releaseVersion(),
        given.users());
  }

  /// The options for a start, which must call [#record] once the directories are formatted.
  FormatOptions options(NodeConfig config, FormatOptions given) {
    FormatOptions options = check(config, given);
    if (options.equals(given)) {
      return given;
    }
    String peer = PeerRegistrations.find(config, clusterId, newHost, peers);
    if (peer != null) {
      // The next attempt may find the peers down.
      record(config);
      throw notNew(config, peer + " has it registered");
    }
    // Another node may create the directory at the same time.
    if (!stateDir().toFile().mkdirs() && !Files.isWritable(stateDir())) {
      throw CommandFailure.failed(
          "the node cannot record its first start in " + stateDir(),
          "create "
              + SERVICE_STATE
              + ", and give it to the user "
              + System.getProperty("user.name"));
    }
    return options;
  }

  /// Records that the node has run. A failure does not stop it: the next start tries again.
  void record(NodeConfig config) {
    Path marker = marker(stateDir(), config);
    try {
      if (!Files.exists(marker)) {
        ClusterFormatter.createDurably(LocalFiles.disk(), stateDir());
        LocalFiles.disk().replace(marker, new byte[0]);
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(FirstStart.class)
          .warn(
              "Cannot write {}, which prevents the formatting of an empty disk: {}",
              marker,
              e.toString());
    }
  }

  private Path stateDir() {
    return writable(stateDirs);
  }

  private Path marker(Path stateDir, NodeConfig config) {
    return stateDir.resolve("node-" + config.nodeId() + "-of-" + clusterId);
  }

  /// Whether no directory is formatted.
  ///
  /// @throws CommandFailure if one belongs to another cluster, such as a standalone node that ran
  ///   before the files were copied
  private boolean isEmpty(NodeConfig config) {
    boolean empty = true;
    for (Path directory : directories(config)) {
      try {
        MetaPropertiesFile owner = MetaPropertiesFile.read(LocalFiles.disk(), directory);
        if (owner != null && !owner.clusterId().equals(clusterId)) {
          throw CommandFailure.failed(
              "%s belongs to cluster %s, but %s names cluster %s"
                  .formatted(directory, owner.clusterId(), file, clusterId),
              "move the old data away or change log.dirs; to keep the old cluster, remove " + file);
        }
        empty &= owner == null;
      } catch (IOException | MetaPropertiesFile.Malformed _) {
        empty = false; // The start reports it.
      }
    }
    return empty;
  }

  private static Set<Path> directories(NodeConfig config) {
    Set<Path> directories = new LinkedHashSet<>(config.logDirs());
    directories.add(config.metadataLogDir());
    return directories;
  }

  private CommandFailure notNew(NodeConfig config, String evidence) {
    return CommandFailure.failed(
        "node %s has no data in %s, but %s"
            .formatted(config.nodeId(), directories(config), evidence),
        "if these files were written for another host, install this host's. If a disk is not"
            + " mounted, mount it. If the data is lost, start once as the service's user with"
            + " --cluster-id "
            + clusterId
            + (config.roles().controller() ? " --no-initial-controllers" : "")
            + ": see docs/operate/recovery.md#replace-a-disk");
  }
}
