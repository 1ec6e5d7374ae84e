package io.millrace.cli.init;

import static java.util.stream.Collectors.joining;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The ids and choices from which all files of a cluster follow. It is stored with them, so that a
/// later run writes the same files.
///
/// @param directoryIds of the controllers' metadata directories, in the order of [#controllers]
record Plan(String clusterId, List<String> directoryIds, Options options, List<Node> nodes) {
  private static final int DEFAULT_CONTROLLERS = 3;

  /// @param configDir where a host keeps the files of its folder
  /// @param replicas the default replication factor
  record Options(boolean secure, int basePort, String configDir, int replicas) {}

  /// @param rack empty for none
  /// @param settings those of `--set`
  record Node(
      int id,
      String host,
      String rack,
      boolean broker,
      boolean controller,
      Map<String, String> settings) {

    String roles() {
      return broker ? controller ? "broker,controller" : "broker" : "controller";
    }
  }

  /// In the order of their ports.
  enum Listener {
    CLIENTS,
    CONTROLLER,
    NODES,
    PASSWORDS
  }

  Plan {
    if (nodes.stream().map(it -> it.rack().isEmpty()).distinct().count() > 1) {
      throw CommandFailure.usage(
          "only some hosts have a rack", "give every host as HOST=RACK, or none");
    }
  }

  /// A new cluster.
  ///
  /// @param controllers empty to make the first brokers controllers too
  static Plan create(
      Options options,
      List<HostSpec> brokers,
      List<HostSpec> controllers,
      Map<String, String> settings) {
    List<HostSpec> voters =
        controllers.isEmpty()
            ? brokers.subList(0, brokers.size() < DEFAULT_CONTROLLERS ? 1 : DEFAULT_CONTROLLERS)
            : controllers;
    if (voters.size() % 2 == 0) {
      throw CommandFailure.usage(
          voters.size() + " controllers tolerate no more failures than " + (voters.size() - 1),
          "name three or five hosts in --controllers");
    }
    List<Node> nodes = new ArrayList<>();
    for (HostSpec spec : Stream.concat(brokers.stream(), voters.stream()).toList()) {
      Node known = nodes.stream().filter(it -> spec.is(it.host())).findAny().orElse(null);
      if (known == null) {
        boolean votes = voters.stream().anyMatch(it -> it.is(spec.host()));
        nodes.add(
            new Node(
                nodes.size() + 1,
                spec.host(),
                spec.rack(),
                brokers.contains(spec),
                votes,
                settings));
      } else if (!spec.rack().isEmpty() && !spec.rack().equals(known.rack())) {
        throw CommandFailure.usage(
            spec.host() + " is named with different racks", "omit its rack in --controllers");
      }
    }
    List<String> directoryIds = voters.stream().map(_ -> newId()).toList();
    return new Plan(newId(), directoryIds, options, nodes);
  }

  private static String newId() {
    return Uuid.randomUuid().toString();
  }

  /// With one more broker, which has the first broker's settings unless `settings` replaces them.
  /// The same plan if it already has that broker.
  Plan withBroker(HostSpec spec, Map<String, String> settings) {
    Map<String, String> all = new LinkedHashMap<>(brokers().getFirst().settings());
    all.putAll(settings);
    Optional<Node> known = nodes.stream().filter(it -> spec.is(it.host())).findAny();
    int id = known.map(Node::id).orElse(nodes.size() + 1);
    var node = new Node(id, spec.host(), spec.rack(), true, false, all);
    if (known.isEmpty()) {
      return new Plan(
          clusterId,
          directoryIds,
          options,
          Stream.concat(nodes.stream(), Stream.of(node)).toList());
    }
    if (!known.get().equals(node)) {
      throw CommandFailure.usage(
          spec.host() + " is already node " + id + ", with other roles or settings",
          "edit its server.properties instead");
    }
    return this;
  }

  /// Whether this plan differs from the other only in its random ids and in added brokers.
  boolean extendsPlan(Plan other) {
    return options.equals(other.options)
        && nodes.stream().limit(other.nodes.size()).toList().equals(other.nodes);
  }

  List<Node> brokers() {
    return nodes.stream().filter(Node::broker).toList();
  }

  List<Node> controllers() {
    return nodes.stream().filter(Node::controller).toList();
  }

  int port(Listener listener) {
    return options.basePort() + listener.ordinal();
  }

  String address(Node node, Listener listener) {
    return Utils.formatAddress(node.host(), port(listener));
  }

  String addresses(List<Node> some, Listener listener) {
    return some.stream().map(it -> address(it, listener)).collect(joining(","));
  }

  String bootstrap() {
    return addresses(brokers(), Listener.CLIENTS);
  }

  String toJson() {
    List<Map<String, Object>> described =
        nodes.stream()
            .map(it ->
                Json.object(
                    "host", it.host(),
                    "rack", it.rack(),
                    "roles", it.roles(),
                    "settings", it.settings()))
            .toList();
    return Json.write(
        Json.object(
            "cluster_id", clusterId,
            "directory_ids", directoryIds,
            "secure", options.secure(),
            "base_port", options.basePort(),
            "config_dir", options.configDir(),
            "replicas", options.replicas(),
            "nodes", described));
  }

  /// @throws IOException if the text is not that of [#toJson]
  static Plan fromJson(String text) throws IOException {
    Object json = Json.read(text);
    List<Node> nodes = new ArrayList<>();
    for (Object node : field(json, "nodes", List.class)) {
      Map<String, String> settings = new LinkedHashMap<>();
      Map<?, ?> stored = field(node, "settings", Map.class);
      stored.forEach((key, value) -> settings.put(String.valueOf(key), String.valueOf(value)));
      String roles = field(node, "roles", String.class);
      nodes.add(
          new Node(
              nodes.size() + 1,
              field(node, "host", String.class),
              field(node, "rack", String.class),
              roles.contains("broker"),
              roles.contains("controller"),
              settings));
    }
    List<?> directoryIds = field(json, "directory_ids", List.class);
    return new Plan(
        field(json, "cluster_id", String.class),
        directoryIds.stream().map(String::valueOf).toList(),
        new Options(
            field(json, "secure", Boolean.class),
            field(json, "base_port", Long.class).intValue(),
            field(json, "config_dir", String.class),
            field(json, "replicas", Long.class).intValue()),
        nodes);
  }

  private static <T> T field(@Nullable Object json, String name, Class<T> type) throws IOException {
    if (json instanceof Map<?, ?> map
        && map.get(name) instanceof Object value
        && type.isInstance(value)) {
      return type.cast(value);
    }
    throw new IOException(name + " is missing or invalid");
  }
}
