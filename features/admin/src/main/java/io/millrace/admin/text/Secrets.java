package io.millrace.admin.text;

import io.millrace.metadata.config.QueueSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DynamicConfig;

/// Which settings hold secrets. A setting's type decides: [Type#PASSWORD] is secret, and no other.
///
/// Without a definition here, the name decides. That applies to the properties of plug-ins and
/// connectors, to misspelled ones, and to those of later modules, whose names must agree with their
/// types (`SecretsTest`).
public final class Secrets {
  private static final Map<String, Type> TYPES = types();

  /// Before the name of one of Kafka's settings.
  private static final Pattern SCOPE =
      Pattern.compile(
          "^(listener\\.name\\.[^.]+\\.([^.]+\\.(?=sasl\\.|connections\\.))?"
              + "|link\\.remote\\.[^.]+\\.|export\\.[^.]+\\.(?=ssl\\.))");

  /// Kafka types these as passwords, but every peer receives them.
  private static final Set<String> CERTIFICATES =
      Set.of(
          SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
          SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG);

  private static final Pattern SECRET =
      Pattern.compile(
          ".*(passwor|passwd|pasword|passphrase|secret|jaas|credential|keystore\\.key|private\\.?key"
              + "|api\\.?key|headers|auth\\.token|token$|user\\.info).*",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern NOT_SECRET =
      Pattern.compile(
          ".*(location|file|class|url|iterations|\\.enabled?|\\.ms)", Pattern.CASE_INSENSITIVE);

  private Secrets() {}

  private static Map<String, Type> types() {
    Map<String, Type> types = new HashMap<>();
    Stream.of(
            AbstractKafkaConfig.CONFIG_DEF,
            GroupConfig.CONFIG_DEF,
            QueueSettings.DEFINITIONS,
            new ConfigDef().withClientSslSupport().withClientSaslSupport())
        .map(ConfigDef::configKeys)
        .forEach(keys -> keys.forEach((name, key) -> types.put(name, key.type)));
    DynamicConfig.Broker.configKeys().forEach((name, key) -> types.put(name, key.type));
    return types;
  }

  /// The sorted keys of secrets whose values are not references to a config provider.
  public static List<String> literalIn(Map<String, String> properties) {
    return properties.entrySet().stream()
        .filter(it -> has(it.getKey()) && !it.getValue().isBlank() && !it.getValue().contains("${"))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /// Whether nobody may be shown the value of `key`.
  public static boolean has(String key) {
    String name = withoutScope(key);
    return TYPES.get(name) instanceof Type type
        ? type == Type.PASSWORD && !CERTIFICATES.contains(name)
        : SECRET.matcher(key).matches() && !NOT_SECRET.matcher(key).matches();
  }

  /// Whether [#has] knows the type of `key`, and need not judge by its name.
  public static boolean knowsType(String key) {
    return TYPES.containsKey(withoutScope(key));
  }

  private static String withoutScope(String key) {
    return SCOPE.matcher(key).replaceFirst("");
  }
}
