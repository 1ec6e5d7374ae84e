package io.millrace.cli.init;

import static java.util.stream.Collectors.joining;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.cert.Hosts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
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
/// @param initialControllers the voters of the first start, as `ID@HOST:PORT:DIRECTORY_ID`
/// @param removed former brokers, whose ids are not used again
record Plan(
    String clusterId,
    List<String> initialControllers,
    Options options,
    Names names,
    List<Node> nodes,
    List<Node> removed) {

  /// The names in the certificates of the nodes and the administrator.
  ///
  /// @param suffix follows `node` and `admin`. It is the cluster's own if others use the CA too.
  /// @param bootstrap host names that every broker's certificate has, besides its own
  record Names(String suffix, List<String> bootstrap) {
    /// All nodes have the same name, so an added broker needs no change on the others.
    String node() {
      return NodeFiles.NODE + suffix;
    }

    String admin() {
      return NodeFiles.ADMIN + suffix;
    }
  }

  /// @param configDir where a host keeps the files of its folder
  /// @param replicas the default replication factor
  record Options(boolean secure, int basePort, String configDir, int replicas) {}

  /// @param rack empty for none
  /// @param settings those of `--set`
  /// @param replacement whether the host has taken over the id of a lost one
  record Node(
      int id,
      String host,
      String rack,
      boolean broker,
      boolean controller,
      Map<String, String> settings,
      boolean replacement) {

    Node withController(boolean role) {
      return new Node(id, host, rack, broker, role, settings, replacement);
    }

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
  /// @param sharedCa whether other clusters or users may have certificates of the same CA
  static Plan create(
      Options options,
      List<HostSpec> brokers,
      List<HostSpec> controllers,
      Map<String, String> settings,
      boolean sharedCa) {
    String id = newId();
    var names = new Names(sharedCa ? "-" + id : "", List.of());
    List<Node> nodes = new ArrayList<>();
    for (HostSpec spec : brokers) {
      nodes.add(new Node(nodes.size() + 1, spec.host(), spec.rack(), true, false, settings, false));
    }
    Plan plan =
        new Plan(id, List.of(), options, names, nodes, List.of()).withControllers(controllers);
    List<String> voters = plan.controllers().stream().map(it -> plan.voter(it) + newId()).toList();
    return new Plan(id, voters, options, names, plan.nodes, List.of());
  }

  private String voter(Node node) {
    return node.id() + "@" + address(node, Listener.CONTROLLER) + ":";
  }

  /// Any other controller joins a running quorum.
  boolean isInitialController(Node node) {
    return node.controller()
        && !node.replacement()
        && initialControllers.stream().anyMatch(it -> it.startsWith(voter(node)));
  }

  /// With exactly these controllers. A new host among them is a dedicated controller.
  Plan withControllers(List<HostSpec> voters) {
    if (voters.size() % 2 == 0) {
      throw CommandFailure.usage(
          voters.size() + " controllers tolerate no more failures than " + (voters.size() - 1),
          "name three or five hosts in --controllers");
    }
    List<Node> changed = new ArrayList<>();
    for (Node node : nodes) {
      boolean votes = voters.stream().anyMatch(it -> it.is(node.host()));
      if (!votes && !node.broker()) {
        throw CommandFailure.usage(
            "--controllers omits the dedicated controller " + node.host(),
            "to move it: millrace cluster init NEW_HOST --replace " + node.host());
      }
      changed.add(node.withController(votes));
    }
    for (HostSpec spec : voters) {
      Node known = find(spec).orElse(null);
      if (known == null) {
        Map<String, String> settings = nodes.getFirst().settings();
        int id = changed.size() + removed.size() + 1;
        changed.add(new Node(id, spec.host(), spec.rack(), false, true, settings, false));
      } else if (!spec.rack().isEmpty() && !spec.rack().equals(known.rack())) {
        throw CommandFailure.usage(
            spec.host() + " is named with different racks", "omit its rack in --controllers");
      }
    }
    return withNodes(changed);
  }

  /// With a new host that has the id, roles and settings of a lost one, and by default its rack.
  /// The same plan if that has been done.
  Plan withReplacement(HostSpec lost, HostSpec spec) {
    Node former = find(lost).orElse(null);
    if (find(spec).orElse(null) instanceof Node known) {
      if (former == null && known.replacement()) {
        return this;
      }
      throw CommandFailure.usage(
          spec.host() + " is already node " + known.id(),
          "name a new host; a host that has only lost its data keeps its folder: see"
              + " docs/operate/recovery.md#replace-a-disk");
    }
    if (former == null) {
      throw unknownHost(lost.host());
    }
    List<Node> changed = new ArrayList<>(nodes);
    changed.set(
        nodes.indexOf(former),
        new Node(
            former.id(),
            spec.host(),
            spec.rack().isEmpty() ? former.rack() : spec.rack(),
            former.broker(),
            former.controller(),
            former.settings(),
            true));
    return withNodes(changed);
  }

  /// Without this broker. The same plan if it has been removed.
  Plan withoutBroker(HostSpec spec) {
    Node node = find(spec).orElse(null);
    if (node == null) {
      if (removed.stream().anyMatch(it -> spec.is(it.host()))) {
        return this;
      }
      throw unknownHost(spec.host());
    }
    if (node.controller()) {
      throw CommandFailure.usage(
          node.host() + " is a controller", "see docs/operate/maintenance.md#move-a-controller");
    }
    if (brokers().size() == 1) {
      throw CommandFailure.usage(node.host() + " is the only broker", "add another one first");
    }
    return new Plan(
        clusterId,
        initialControllers,
        options,
        names,
        nodes.stream().filter(it -> it.id() != node.id()).toList(),
        Stream.concat(removed.stream(), Stream.of(node)).toList());
  }

  Plan withBootstrapNames(List<String> more) {
    more.forEach(Hosts::alternativeName);
    List<String> all = Stream.concat(names.bootstrap().stream(), more.stream()).distinct().toList();
    return new Plan(
        clusterId, initialControllers, options, new Names(names.suffix(), all), nodes, removed);
  }

  private Plan withNodes(List<Node> changed) {
    return new Plan(clusterId, initialControllers, options, names, changed, removed);
  }

  Optional<Node> find(HostSpec spec) {
    return nodes.stream().filter(it -> spec.is(it.host())).findAny();
  }

  CommandFailure unknownHost(String host) {
    return CommandFailure.usage(
        host + " is not a host of this cluster",
        "its hosts are " + nodes.stream().map(Node::host).collect(joining(", ")));
  }

  private static String newId() {
    return Uuid.randomUuid().toString();
  }

  /// With one more broker, which has the first broker's settings unless `settings` replaces them.
  /// The same plan if it already has that broker.
  Plan withBroker(HostSpec spec, Map<String, String> settings) {
    Map<String, String> all = new LinkedHashMap<>(brokers().getFirst().settings());
    all.putAll(settings);
    Optional<Node> known = find(spec);
    int id = known.map(Node::id).orElse(nodes.size() + removed.size() + 1);
    var node = new Node(id, spec.host(), spec.rack(), true, false, all, false);
    if (known.isEmpty()) {
      return withNodes(Stream.concat(nodes.stream(), Stream.of(node)).toList());
    }
    if (isInitialController(known.get()) || !known.get().withController(false).equals(node)) {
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

  /// A node's id is its position in the list.
  String toJson() {
    List<Map<String, Object>> described =
        Stream.concat(nodes.stream(), removed.stream())
            .sorted(Comparator.comparingInt(Node::id))
            .map(it ->
                Json.object(
                    "host",
                    it.host(),
                    "rack",
                    it.rack(),
                    "roles",
                    it.roles(),
                    "settings",
                    it.settings(),
                    "replacement",
                    it.replacement(),
                    "removed",
                    removed.contains(it)))
            .toList();
    return Json.write(
        Json.object(
            "cluster_id", clusterId,
            "initial_controllers", initialControllers,
            "directory_ids",
                initialControllers.stream().map(it -> it.replaceAll(".*:", "")).toList(),
            "name_suffix", names.suffix(),
            "bootstrap_names", names.bootstrap(),
            "secure", options.secure(),
            "base_port", options.basePort(),
            "config_dir", options.configDir(),
            "replicas", options.replicas(),
            "nodes", described));
  }

  /// Release 0.7 stored only the `directory_ids` of the initial controllers, and no names.
  ///
  /// @throws IOException if the text is not that of [#toJson]
  static Plan fromJson(String text) throws IOException {
    Object json = Json.read(text);
    List<Node> nodes = new ArrayList<>();
    List<Node> removed = new ArrayList<>();
    for (Object node : field(json, "nodes", List.class)) {
      Map<String, String> settings = new LinkedHashMap<>();
      Map<?, ?> stored = field(node, "settings", Map.class);
      stored.forEach((key, value) -> settings.put(String.valueOf(key), String.valueOf(value)));
      String roles = field(node, "roles", String.class);
      var described =
          new Node(
              nodes.size() + removed.size() + 1,
              field(node, "host", String.class),
              field(node, "rack", String.class),
              roles.contains("broker"),
              roles.contains("controller"),
              settings,
              isSet(node, "replacement"));
      (isSet(node, "removed") ? removed : nodes).add(described);
    }
    var options =
        new Options(
            field(json, "secure", Boolean.class),
            field(json, "base_port", Long.class).intValue(),
            field(json, "config_dir", String.class),
            field(json, "replicas", Long.class).intValue());
    String id = field(json, "cluster_id", String.class);
    if (json instanceof Map<?, ?> map && map.containsKey("initial_controllers")) {
      var names =
          new Names(field(json, "name_suffix", String.class), strings(json, "bootstrap_names"));
      return new Plan(id, strings(json, "initial_controllers"), options, names, nodes, removed);
    }
    var plan = new Plan(id, List.of(), options, new Names("", List.of()), nodes, removed);
    List<String> directories = strings(json, "directory_ids");
    if (directories.size() != plan.controllers().size()) {
      throw new IOException("directory_ids is invalid");
    }
    List<String> voters = new ArrayList<>();
    plan.controllers().forEach(it -> voters.add(plan.voter(it) + directories.get(voters.size())));
    return new Plan(id, voters, options, plan.names, nodes, removed);
  }

  private static boolean isSet(Object json, String name) {
    return json instanceof Map<?, ?> map && Boolean.TRUE.equals(map.get(name));
  }

  private static List<String> strings(@Nullable Object json, String name) throws IOException {
    List<?> values = field(json, name, List.class);
    return values.stream().map(String::valueOf).toList();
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
