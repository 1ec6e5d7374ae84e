package io.millrace.config;

import io.millrace.metadata.config.Plugins;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.apache.kafka.server.quota.ClientQuotaCallback;

/// Checks the node-wide plug-ins. Validation only loads their classes: plug-ins start threads and
/// keep static state, so a running node must configure each only once.
public final class PluginChecks {

  private static final String AUTHORIZER = "authorizer.class.name";

  private static final Map<String, Class<?>> INTERFACES =
      new TreeMap<>(
          Map.of(
              AUTHORIZER,
              Authorizer.class,
              "alter.config.policy.class.name",
              AlterConfigPolicy.class,
              "client.quota.callback.class",
              ClientQuotaCallback.class,
              "create.topic.policy.class.name",
              CreateTopicPolicy.class,
              "replica.selector.class",
              ReplicaSelector.class));

  private PluginChecks() {}

  /// Creates, configures and closes each plug-in, for `start --check`.
  ///
  /// @throws ConfigException for the first one that fails
  public static void instantiateAll(KafkaValues values) {
    INTERFACES.forEach((key, type) ->
        className(values, key)
            .ifPresent(name -> Plugins.close(Plugins.create(key, name, type, values.originals()))));
  }

  static void checkClasses(KafkaValues values, Problems problems) {
    INTERFACES.forEach((key, type) ->
        className(values, key)
            .ifPresent(name -> {
              // Kafka's authorizer has no side effects, and it validates super.users.
              boolean standard = name.equals(StandardAuthorizer.class.getName());
              try {
                if (standard) {
                  Plugins.close(Plugins.create(key, name, type, values.originals()));
                } else {
                  Plugins.load(key, name, type);
                }
              } catch (ConfigException e) {
                problems.add(
                    key,
                    name,
                    "cannot be used: " + NodeConfigParser.reasonOf(e),
                    standard ? "Correct super.users" : remedy(key));
              }
            }));
  }

  private static String remedy(String key) {
    return Plugins.INSTALL
        + (key.equals(AUTHORIZER) ? ". Kafka's own is " + StandardAuthorizer.class.getName() : "");
  }

  private static Optional<String> className(KafkaValues values, String key) {
    return Optional.ofNullable(values.originals().get(key))
        .map(name -> name.toString().strip())
        .filter(name -> !name.isEmpty());
  }

  /// Whether a property names a third-party class, which may have settings of its own.
  static boolean hasThirdPartyClass(Map<String, String> properties) {
    return properties.entrySet().stream()
        .filter(it -> it.getKey().endsWith(".class") || it.getKey().endsWith(".class.name"))
        .anyMatch(it -> !it.getValue().isBlank() && !it.getValue().startsWith("org.apache.kafka."));
  }
}
