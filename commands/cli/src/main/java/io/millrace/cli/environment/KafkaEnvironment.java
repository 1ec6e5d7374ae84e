package io.millrace.cli.environment;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the variables of the Apache, Confluent and Bitnami images ask of a node.
///
/// @param properties the node's settings
/// @param clusterId null if no variable sets it
/// @param initialControllers null if no variable sets them
public record KafkaEnvironment(
    Map<String, String> properties,
    @Nullable String clusterId,
    @Nullable String initialControllers,
    List<ScramUser> users,
    List<String> warnings) {

  /// The id with which the `apache/kafka` image formats if `CLUSTER_ID` is not set.
  private static final String DEFAULT_CLUSTER_ID = "5L6g3nShT-eMCtK--X86sw";

  /// The launcher passes the JVM options on, and KRaft is the only mode.
  private static final Set<String> HANDLED =
      Set.of(
          "KAFKA_OPTS",
          "KAFKA_HEAP_OPTS",
          "KAFKA_JVM_PERFORMANCE_OPTS",
          "KAFKA_GC_LOG_OPTS",
          "KAFKA_ENABLE_KRAFT");

  /// Warnings for a node that was started without `--from-env`; empty if no variable is set.
  public static List<String> unusedWarning(Map<String, String> environment) {
    Variables variables = new Variables(environment);
    List<String> warnings = new ArrayList<>(variables.warnings());
    if (!variables.remaining().isEmpty()) {
      warnings.add(
          "These environment variables are ignored without `start --from-env`: "
              + String.join(", ", variables.remaining().keySet()));
    }
    warnings.addAll(IgnoredAgents.warnings(environment, "KAFKA_OPTS", "EXTRA_ARGS"));
    return warnings;
  }

  /// @param file the settings of the configuration file, which variables override
  /// @param root the directory that has `proc`, `etc/kafka/secrets` and Bitnami's folders
  public static KafkaEnvironment read(
      Map<String, String> environment, Map<String, String> file, Path root) {
    Variables variables = new Variables(environment);
    Set<String> names = variables.remaining().keySet();
    boolean bitnami =
        names.stream().anyMatch(name -> name.startsWith(SettingVariables.BITNAMI_PREFIX));
    names.removeAll(HANDLED);
    if (Variables.isBitnami(environment)) {
      variables.renameBitnamiAliases();
    }

    String clusterId = null;
    for (String name : List.of("KAFKA_KRAFT_CLUSTER_ID", "KAFKA_CLUSTER_ID", "CLUSTER_ID")) {
      clusterId = variables.take(name).map(String::strip).orElse(clusterId);
    }
    String controllers = variables.take("KAFKA_INITIAL_CONTROLLERS").orElse(null);
    Map<String, String> stores = secrets(variables, root.resolve("etc/kafka/secrets"));
    BitnamiFiles files = new BitnamiFiles(variables, root);
    BitnamiTls tls = new BitnamiTls(variables, files);
    BitnamiSasl sasl = new BitnamiSasl(variables, files);

    Map<String, String> properties = new LinkedHashMap<>(file);
    SettingVariables.apply(variables.remaining(), properties);
    properties.putAll(stores);
    fillInListeners(properties);
    List<String> warnings = new ArrayList<>(variables.warnings());
    warnings.addAll(IgnoredAgents.warnings(environment, "EXTRA_ARGS"));
    warnings.addAll(
        DataDirectory.choose(properties, environment, root.resolve("proc/self/mountinfo")));
    if (bitnami || tls.isSet()) {
      tls.apply(properties);
    }
    List<ScramUser> users = sasl.apply(properties);
    return new KafkaEnvironment(properties, clusterId, controllers, users, warnings);
  }

  /// The cluster id for a node without one; empty if it has data, since that may have another id.
  public static Optional<String> defaultClusterId(Map<String, String> properties) {
    String logDir = properties.getOrDefault("log.dir", "/tmp/kafka-logs");
    boolean formatted =
        DataDirectory.hasData(properties.getOrDefault("log.dirs", logDir))
            || DataDirectory.hasData(properties.getOrDefault("metadata.log.dir", ""));
    return formatted ? Optional.empty() : Optional.of(DEFAULT_CLUSTER_ID);
  }

  private static Map<String, String> secrets(Variables variables, Path folder) {
    Map<String, String> settings = new LinkedHashMap<>();
    Map.of("KEYSTORE", "ssl.keystore.location", "TRUSTSTORE", "ssl.truststore.location")
        .forEach((store, key) ->
            variables
                .take("KAFKA_SSL_" + store + "_FILENAME")
                .ifPresent(name -> settings.put(key, folder.resolve(name).toString())));
    Map.of(
            "KAFKA_SSL_KEY_CREDENTIALS", "ssl.key.password",
            "KAFKA_SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password",
            "KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password")
        .forEach((variable, key) ->
            variables
                .take(variable)
                .ifPresent(
                    name -> settings.put(key, Variables.read(variable, folder.resolve(name)))));
    return settings;
  }

  private static void fillInListeners(Map<String, String> properties) {
    properties.remove("listeners", "");
    properties.remove("advertised.listeners", "");
    String advertised = properties.get("advertised.listeners");
    if (advertised != null) {
      properties.putIfAbsent("listeners", advertised.replaceAll("://[^,]*:", "://0.0.0.0:"));
    }
  }
}
