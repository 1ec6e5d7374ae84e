package io.millrace.config;

import io.millrace.config.builtin.Features;
import io.millrace.metadata.config.Plugins;
import io.millrace.metadata.config.QuorumSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.raft.KRaftConfigs;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.jspecify.annotations.Nullable;

/// One pass over a node's properties: fills in what a bare configuration leaves out, checks each
/// value by itself, then what values must agree on.
final class NodeConfigParser {

  private static final String ROLES = KRaftConfigs.PROCESS_ROLES_CONFIG;
  private static final String NODE_ID = KRaftConfigs.NODE_ID_CONFIG;
  private static final String BROKER_ID = "broker.id";
  private static final String ZOOKEEPER = "zookeeper.connect";
  private static final int FIRST_NODE_ID = 1;

  private final Map<String, String> properties;
  private final NodeConfig.StoredNodeId stored;
  private final Problems problems = new Problems();
  private final Set<String> ignored = new TreeSet<>();
  private final Set<String> unknown = new TreeSet<>();
  private final List<String> warnings = new ArrayList<>();

  NodeConfigParser(Map<String, String> properties, NodeConfig.StoredNodeId stored) {
    this.properties = new LinkedHashMap<>(properties);
    this.stored = stored;
  }

  NodeConfig parse() throws InvalidConfiguration {
    resolveVariables();
    refuseZooKeeper();
    fillIn();
    resolveWildcardVoter();
    Map<String, String> usable = checkEach();
    fillInNodeId(usable);
    KafkaValues values = new KafkaValues(usable);

    Roles roles =
        new Roles(
            values.getList(ROLES).contains("broker"), values.getList(ROLES).contains("controller"));
    CrossChecks.run(values, roles, problems, warnings);
    Features.ALL.forEach(
        feature -> feature.validate(properties, values, roles.broker(), problems::require));
    @Nullable Listeners listeners = new ListenerParser(values, roles, problems).parse();
    if (listeners != null) {
      MetricsSecurity.check(properties, listeners, problems);
      RebootstrapSettings.check(properties, listeners, problems);
    }
    @Nullable SocketLimits sockets = socketLimits(values);
    if (!unknown.isEmpty()) {
      warnings.add(
          (PluginChecks.hasThirdPartyClass(properties)
                  ? "Kafka does not know these properties, so only plug-ins can use them: "
                  : "Kafka does not know these properties, and they have no effect: ")
              + String.join(", ", unknown));
    }
    MetricReporters.warnings(properties)
        .forEach(it -> warnings.add(it.text() + "; " + it.remedy()));
    if (!ignored.isEmpty()) {
      warnings.add("These properties do not apply to Millrace: " + String.join(", ", ignored));
    }
    if (listeners == null || sockets == null || !problems.none()) {
      throw new InvalidConfiguration(problems.list());
    }
    return new NodeConfig(usable, values, roles, listeners, sockets, warnings);
  }

  /// Replaces `${provider:path:key}` by what `config.providers` yield.
  private void resolveVariables() throws InvalidConfiguration {
    if (!properties.containsKey(AbstractConfig.CONFIG_PROVIDERS_CONFIG)) {
      return;
    }
    try {
      new AbstractConfig(new ConfigDef(), properties, new LinkedHashMap<>(properties), false)
          .originalsStrings()
          .forEach(properties::put);
    } catch (RuntimeException e) {
      String message = String.valueOf(e.getMessage());
      String key =
          properties.keySet().stream()
              .filter(name -> name.startsWith("config.providers.") && name.endsWith(".class"))
              .filter(message::contains)
              .findFirst()
              .orElse(AbstractConfig.CONFIG_PROVIDERS_CONFIG);
      problems.add(
          key,
          properties.get(key),
          message,
          "Correct the provider or the variable that refers to it");
      throw new InvalidConfiguration(problems.list());
    }
  }

  /// A broker's file from the time of ZooKeeper names no quorum. Each node of such a cluster would
  /// found a cluster of its own, and all of them would take records.
  private void refuseZooKeeper() throws InvalidConfiguration {
    Optional<String> key =
        properties.keySet().stream().filter(name -> name.startsWith("zookeeper.")).findFirst();
    if (key.isEmpty() || properties.containsKey(ROLES)) {
      return;
    }
    String name = properties.containsKey(ZOOKEEPER) ? ZOOKEEPER : key.get();
    problems.add(
        name,
        properties.get(name),
        "this file is for a broker that keeps its metadata in ZooKeeper, which Kafka 4"
            + " and Millrace do not use",
        "For a new cluster, remove the zookeeper properties and set process.roles, node.id,"
            + " controller.listener.names and controller.quorum.bootstrap.servers. A cluster with"
            + " data moves to KRaft with Kafka 3.9 first (docs/start/migrate-from-kafka.md)");
    throw new InvalidConfiguration(problems.list());
  }

  /// Images that extend older Kafka images name their only voter by the address it listens on.
  private void resolveWildcardVoter() throws InvalidConfiguration {
    String key = QuorumConfig.QUORUM_VOTERS_CONFIG;
    String wildcard = "@0.0.0.0:";
    String voters = properties.getOrDefault(key, "").strip();
    if (!voters.contains(wildcard)) {
      return;
    }
    if (words(key).size() > 1 || !words(ROLES).contains("controller")) {
      problems.add(
          key, voters, "nodes cannot connect to 0.0.0.0", "Use the host name of each controller");
      throw new InvalidConfiguration(problems.list());
    }
    String port = voters.substring(voters.lastIndexOf(':'));
    String host =
        words(SocketServerConfigs.LISTENERS_CONFIG).stream()
            .filter(listener -> listener.endsWith(port))
            .map(listener -> listener.replaceAll(".*://|:\\d+$", ""))
            .filter(bound -> !List.of("", "0.0.0.0", "[::]").contains(bound))
            .findFirst()
            .orElse("127.0.0.1");
    properties.put(key, voters.replace(wildcard, "@" + host + ":"));
  }

  private void fillIn() {
    if (!properties.containsKey(ROLES)) {
      needControllerListener();
      NodeConfig.DEFAULTS.forEach(this::fillIn);
    }
    Features.ALL.forEach(feature -> feature.impliedSettings(properties).forEach(this::fillIn));
    boolean alone = isAlone();
    if (NodeConfig.SILENCE.keySet().stream().noneMatch(properties::containsKey)) {
      (alone ? NodeConfig.SILENCE_ALONE : NodeConfig.SILENCE).forEach(this::fillIn);
    }
    if (alone) {
      fillIn(
          MetadataLogConfig.METADATA_MAX_IDLE_INTERVAL_MS_CONFIG,
          Integer.toString(QuorumSettings.MAX_IDLE_ALONE_MS));
    }
    String roles = properties.get(ROLES);
    if (roles != null && !roles.contains("broker") && !properties.containsKey("listeners")) {
      problems.add(
          "listeners",
          null,
          "a node with the role controller alone has no listener unless it is named",
          "Set listeners=CONTROLLER://localhost:9093");
    }
    if (!properties.containsKey(KRaftConfigs.CONTROLLER_LISTENER_NAMES_CONFIG)) {
      problems.add(
          KRaftConfigs.CONTROLLER_LISTENER_NAMES_CONFIG,
          null,
          "the name of the controllers' listener is missing",
          "Set " + KRaftConfigs.CONTROLLER_LISTENER_NAMES_CONFIG + "=CONTROLLER");
      properties.put(KRaftConfigs.CONTROLLER_LISTENER_NAMES_CONFIG, "CONTROLLER");
    }
  }

  private void fillIn(String key, String value) {
    if (properties.putIfAbsent(key, value) == null) {
      problems.filledIn(key);
    }
  }

  /// A node without `process.roles` is a controller, too, which the user may not know who set
  /// nothing but the listeners for clients.
  private void needControllerListener() {
    List<String> listeners = words(SocketServerConfigs.LISTENERS_CONFIG);
    if (!listeners.isEmpty()
        && !properties.containsKey(KRaftConfigs.CONTROLLER_LISTENER_NAMES_CONFIG)
        && listeners.stream().noneMatch(entry -> entry.startsWith("CONTROLLER://"))) {
      problems.add(
          SocketServerConfigs.LISTENERS_CONFIG,
          String.join(",", listeners),
          "a node without " + ROLES + " is also a controller, and has no listener for that",
          "Append ,CONTROLLER://127.0.0.1:9093");
    }
  }

  /// Whether the node is broker and controller and names no other node: no voter but itself, and no
  /// place to look for a quorum but a listener of its own.
  private boolean isAlone() {
    List<String> roles = words(ROLES);
    List<String> voters = words(QuorumConfig.QUORUM_VOTERS_CONFIG);
    return roles.contains("broker")
        && roles.contains("controller")
        && voters.size() <= 1
        && words(QuorumConfig.QUORUM_BOOTSTRAP_SERVERS_CONFIG).stream().allMatch(this::isOwn);
  }

  private boolean isOwn(String server) {
    int colon = server.lastIndexOf(':');
    String host = MetricsAddress.parse(server).map(MetricsAddress::host).orElse("");
    String port = server.substring(colon + 1);
    return words(SocketServerConfigs.LISTENERS_CONFIG).stream()
        .anyMatch(listener ->
            listener.endsWith("://" + server)
                || (NodeConfig.LOOPBACK.contains(host) && listener.endsWith(":" + port)));
  }

  private List<String> words(String key) {
    return Arrays.stream(properties.getOrDefault(key, "").split(","))
        .map(String::trim)
        .filter(word -> !word.isEmpty())
        .toList();
  }

  /// Checks every value against its definition; those that fail are left out of what is returned,
  /// so that the checks that follow see a default instead.
  private Map<String, String> checkEach() {
    Map<String, String> usable = new LinkedHashMap<>();
    Map<String, ConfigDef.ConfigKey> keys =
        new HashMap<>(AbstractKafkaConfig.CONFIG_DEF.configKeys());
    keys.putAll(ModuleKeys.DEFINITIONS.configKeys());
    ListenerKeys listenerKeys = new ListenerKeys(properties);
    properties.forEach((key, value) -> {
      KeyPolicy.refusal(key, value).ifPresent(problems::add);
      if (problems.concerns(key) && !KRaftConfigs.CONTROLLER_LISTENER_NAMES_CONFIG.equals(key)) {
        return;
      }
      ConfigDef.@Nullable ConfigKey definition = keys.get(listenerKeys.setting(key).orElse(key));
      if (KeyPolicy.isUnknown(key) || listenerKeys.isUnknown(key)) {
        noteUnknown(key, listenerKeys);
      } else if (KeyPolicy.isMeaningless(key) || lacksAuthorizer(key)) {
        ignored.add(key);
      }
      if (definition == null || isValid(key, definition, value)) {
        usable.put(key, value);
      }
    });
    NodeConfig.DEFAULTS.forEach((key, value) -> {
      if (problems.concerns(key)) {
        usable.put(key, value);
      }
    });
    return usable;
  }

  private boolean lacksAuthorizer(String key) {
    return KeyPolicy.isOfAuthorizer(key)
        && properties.getOrDefault(ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG, "").isBlank();
  }

  private void noteUnknown(String key, ListenerKeys listenerKeys) {
    Optional<String> meant = Spelling.meant(key).or(() -> listenerKeys.meant(key));
    if (meant.isEmpty()) {
      (KeyPolicy.isMeaningless(key) ? ignored : unknown).add(key);
    } else if (Spelling.isGrave(listenerKeys.setting(meant.get()).orElse(meant.get()))
        && !isUnusedSaslSetting(meant.get())
        && !properties.containsKey(meant.get())) {
      problems.add(
          key,
          null,
          "this property is unknown, and running without " + meant.get() + " would be unsafe",
          "Write " + meant.get() + ", or remove the property");
    } else {
      warnings.add(
          key + " is unknown to Kafka and has no effect. Did you mean " + meant.get() + "?");
    }
  }

  /// Without a SASL listener, even the correct spelling would have no effect.
  private boolean isUnusedSaslSetting(String key) {
    return key.equals("sasl.enabled.mechanisms")
        && properties.values().stream().noneMatch(value -> value.matches("(?is).*SASL_.*"));
  }

  private boolean isValid(String key, ConfigDef.ConfigKey definition, String value) {
    try {
      Object parsed = ConfigDef.parseType(definition.name, value, definition.type);
      if (definition.validator != null) {
        definition.validator.ensureValid(definition.name, parsed);
      }
      return true;
    } catch (ConfigException e) {
      String allowed = "Set a value of type " + definition.type.name().toLowerCase(Locale.ROOT);
      if (definition.validator != null) {
        allowed += " that satisfies " + definition.validator;
      }
      if (definition.hasDefault()) {
        allowed += ", or remove the property for the default " + defaultOf(definition);
      }
      problems.add(
          key,
          shown(definition, value),
          reasonOf(e),
          definition.type == ConfigDef.Type.CLASS ? Plugins.INSTALL : allowed);
      return false;
    } catch (LinkageError e) {
      problems.add(key, value, Plugins.reason(e), Plugins.INSTALL);
      return false;
    }
  }

  private static String shown(ConfigDef.ConfigKey definition, String value) {
    return definition.type == ConfigDef.Type.PASSWORD
        ? "[hidden]"
        : value.replaceFirst("//.*@", "//[hidden]@");
  }

  private static String defaultOf(ConfigDef.ConfigKey definition) {
    @Nullable String text = ConfigDef.convertToString(definition.defaultValue, definition.type);
    return text == null || text.isEmpty() ? "(none)" : text;
  }

  /// Kafka's message without the key and value that we name ourselves.
  static String reasonOf(ConfigException e) {
    String message = String.valueOf(e.getMessage());
    int colon = message.indexOf(": ");
    return message.startsWith("Invalid value") && colon > 0
        ? message.substring(colon + 2)
        : message;
  }

  /// Gives the node an id by both of Kafka's names, so that it is described as set.
  private void fillInNodeId(Map<String, String> usable) {
    @Nullable String id = usable.getOrDefault(NODE_ID, usable.get(BROKER_ID));
    if (id == null) {
      id = Integer.toString(stored.in(logDirs(usable)).orElse(FIRST_NODE_ID));
    }
    usable.putIfAbsent(NODE_ID, id);
    usable.putIfAbsent(BROKER_ID, id);
  }

  private static List<Path> logDirs(Map<String, String> usable) {
    String dirs =
        usable.getOrDefault(
            ServerLogConfigs.LOG_DIRS_CONFIG,
            usable.getOrDefault(ServerLogConfigs.LOG_DIR_CONFIG, ServerLogConfigs.LOG_DIR_DEFAULT));
    return Arrays.stream(dirs.split(",")).map(String::trim).map(Path::of).toList();
  }

  private @Nullable SocketLimits socketLimits(KafkaValues values) {
    try {
      return SocketLimits.of(values);
    } catch (IllegalArgumentException e) {
      problems.add(
          "max.connections.per.ip.overrides",
          values.getString("max.connections.per.ip.overrides"),
          String.valueOf(e.getMessage()),
          "Write host:limit pairs with commas between them, and whole numbers for"
              + " listener.name.<name>.max.connections and .max.connection.creation.rate");
      return null;
    }
  }

  static boolean namesAQuorum(KafkaValues values) {
    return !values.getList(QuorumConfig.QUORUM_VOTERS_CONFIG).isEmpty()
        || !values.getList(QuorumConfig.QUORUM_BOOTSTRAP_SERVERS_CONFIG).isEmpty();
  }
}
