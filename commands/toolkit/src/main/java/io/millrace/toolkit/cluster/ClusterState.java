package io.millrace.toolkit.cluster;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.process.OsProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// What a cluster's directory remembers, in `cluster.json`: its nodes, their ports and processes.
///
/// Beside it lie, for node i, `node-i.properties`, `node-i.out` (standard output and error) and
/// `node-i` (data). The file is replaced as a whole; changes take the lock on `cluster.lock`, so
/// that commands may run at the same time.
///
/// @param directory the cluster's directory, absolute
/// @param nodes by ascending id
public record ClusterState(Path directory, List<ClusterNode> nodes, Regions regions) {
  private static final String FILE = "cluster.json";
  private static final String LOCK = "cluster.lock";
  private static final int FORMAT = 1;

  public static boolean exists(Path directory) {
    return Files.exists(directory.resolve(FILE));
  }

  /// Reads the state of the cluster in `directory`.
  ///
  /// @throws CommandFailure if there is no cluster or its file is damaged
  public static ClusterState load(Path directory) {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      throw CommandFailure.usage(
          "no local cluster found in " + directory,
          "start one: millrace cluster start --nodes 1 --dir " + directory);
    }
    try {
      Map<?, ?> json = (Map<?, ?>) Json.read(Files.readString(file));
      List<ClusterNode> nodes = new ArrayList<>();
      if (json == null || !(json.get("nodes") instanceof List<?> entries)) {
        throw new IllegalArgumentException("no nodes");
      }
      for (Object entry : entries) {
        nodes.add(ClusterNode.fromJson((Map<?, ?>) entry));
      }
      return new ClusterState(
          directory,
          List.copyOf(nodes),
          json.get("regions") instanceof Map<?, ?> regions
              ? Regions.fromJson(regions)
              : Regions.NONE);
    } catch (IOException | IllegalArgumentException | ClassCastException e) {
      throw CommandFailure.failed(
          file + " cannot be read: " + e.getMessage(),
          "stop its processes, and start a new cluster in another directory");
    }
  }

  /// Replaces the file.
  public void save() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("format", FORMAT);
    json.put("nodes", nodes.stream().map(ClusterNode::toJson).toList());
    if (regions.exist()) {
      json.put("regions", regions.toJson());
    }
    try {
      Path next = directory.resolve(FILE + ".tmp");
      Files.writeString(next, Json.write(json) + "\n");
      Files.move(
          next,
          directory.resolve(FILE),
          StandardCopyOption.ATOMIC_MOVE,
          StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw CommandFailure.failed("cannot write " + directory.resolve(FILE) + ": " + e, "");
    }
  }

  /// Changes the state on disk under the lock: whatever another command wrote meanwhile is kept.
  public static ClusterState update(Path directory, UnaryOperator<ClusterState> change) {
    try (FileChannel channel =
            FileChannel.open(
                directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = channel.lock()) {
      ClusterState changed = change.apply(load(directory));
      changed.save();
      return changed;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public ClusterNode node(int id) {
    return nodes.stream()
        .filter(node -> node.id() == id)
        .findFirst()
        .orElseThrow(() ->
            CommandFailure.usage(
                "there is no node " + id, "the cluster's nodes: 1 to " + nodes.size()));
  }

  /// The ids of the nodes whose process does not run, or is frozen.
  List<Integer> down() {
    return nodes.stream()
        .filter(node -> node.process().state() != OsProcess.State.RUNNING)
        .map(ClusterNode::id)
        .toList();
  }

  ClusterState withNode(ClusterNode changed) {
    return new ClusterState(
        directory,
        nodes.stream().map(node -> node.id() == changed.id() ? changed : node).toList(),
        regions);
  }

  public ClusterState withRegions(Regions changed) {
    return new ClusterState(directory, nodes, changed);
  }

  public List<ClusterNode> nodesIn(String region) {
    regions.require(region);
    return nodes.stream().filter(node -> regions.of(node.id()).equals(region)).toList();
  }

  /// A node for `--json`, with its region if it has one.
  public Map<String, Object> describe(ClusterNode node) {
    Map<String, Object> json = node.describe();
    if (regions.exist()) {
      json.put("region", regions.of(node.id()));
    }
    return json;
  }

  /// All nodes have started, and so has their quorum.
  public ClusterState founded() {
    return new ClusterState(directory, nodes.stream().map(ClusterNode::founded).toList(), regions);
  }

  /// All nodes' addresses, as clients take them.
  public String bootstrap() {
    return nodes.stream().map(ClusterNode::address).collect(Collectors.joining(","));
  }

  public Path propertiesFile(ClusterNode node) {
    return directory.resolve("node-" + node.id() + ".properties");
  }

  Path outputFile(ClusterNode node) {
    return directory.resolve("node-" + node.id() + ".out");
  }

  Path proxyOutputFile() {
    return directory.resolve("proxy.out");
  }

  Path proxyStatusFile() {
    return directory.resolve("proxy.status");
  }

  /// Every file of ours besides the data.
  List<Path> ownFiles() {
    List<Path> files = new ArrayList<>();
    nodes.forEach(node -> files.add(propertiesFile(node)));
    nodes.forEach(node -> files.add(outputFile(node)));
    if (regions.exist()) {
      files.add(proxyOutputFile());
      files.add(proxyStatusFile());
    }
    files.add(directory.resolve(FILE));
    files.add(directory.resolve(LOCK));
    return files;
  }
}
