package io.millrace.linking.remote;

import io.millrace.peer.PeerCredentials;
import io.millrace.security.NodeCredentials;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The broker settings `link.remote.NAME.*`, with the names and defaults of a Kafka client.
public record RemoteSettings(
    String name, List<Node> bootstrap, SecurityProtocol protocol, Map<String, Object> values) {
  public static final String PREFIX = "link.remote.";

  private static final String SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
  private static final String PROTOCOL = CommonClientConfigs.SECURITY_PROTOCOL_CONFIG;

  /// Addresses, protocols and trust stores are static, so a change cannot redirect the credentials.
  private static final Pattern CREDENTIAL =
      Pattern.compile(
          "link\\.remote\\.[^.]+\\.(sasl\\.jaas\\.config|sasl\\.oauthbearer\\.client\\.credentials\\..+|ssl\\.keystore\\..+|ssl\\.key\\.password)");

  /// Whether a broker setting is a credential of a remote, which can change without a restart.
  public static boolean isCredential(String key) {
    return CREDENTIAL.matcher(key).matches();
  }

  /// The settings of all remotes in a broker's current configuration.
  public static Map<String, String> properties(AbstractConfig broker) {
    Map<String, String> properties = new TreeMap<>();
    broker
        .originalsWithPrefix(PREFIX, false)
        .forEach((key, value) -> properties.put(key, String.valueOf(value)));
    return properties;
  }

  public static SortedSet<String> names(Map<String, String> properties) {
    SortedSet<String> names = new TreeSet<>();
    for (String key : properties.keySet()) {
      if (key.startsWith(PREFIX)) {
        names.add(key.substring(PREFIX.length()).split("\\.", 2)[0]);
      }
    }
    return names;
  }

  /// @throws ConfigException for an unknown, missing or invalid setting
  public static RemoteSettings parse(String name, Map<String, String> properties) {
    ConfigDef definitions =
        new ConfigDef()
            .define(SERVERS, ConfigDef.Type.LIST, ConfigDef.Importance.HIGH, "")
            .define(
                PROTOCOL,
                ConfigDef.Type.STRING,
                "PLAINTEXT",
                ConfigDef.CaseInsensitiveValidString.in(Utils.enumOptions(SecurityProtocol.class)),
                ConfigDef.Importance.HIGH,
                "")
            .withClientSslSupport()
            .withClientSaslSupport();
    Map<String, String> given =
        new TreeMap<>(Utils.entriesWithPrefix(properties, PREFIX + name + "."));
    for (String key : given.keySet()) {
      if (!definitions.names().contains(key)) {
        throw new ConfigException("Unknown setting " + key);
      }
    }
    Map<String, Object> values = definitions.parse(given);
    List<Node> bootstrap =
        Stream.of(given.getOrDefault(SERVERS, "").split(",", -1))
            .map(RemoteSettings::address)
            .toList();
    var settings =
        new RemoteSettings(
            name,
            bootstrap,
            SecurityProtocol.forName(String.valueOf(values.get(PROTOCOL))),
            values);
    if (settings.credentials() == null && given.containsKey(SaslConfigs.SASL_JAAS_CONFIG)) {
      throw new ConfigException(
          PROTOCOL, settings.protocol, "sasl.jaas.config requires SASL_SSL or SASL_PLAINTEXT");
    }
    if (!settings.usesTls() && given.keySet().stream().anyMatch(key -> key.startsWith("ssl."))) {
      throw new ConfigException(PROTOCOL, settings.protocol, "ssl.* requires SSL or SASL_SSL");
    }
    return settings;
  }

  private static Node address(String text) {
    String address = text.strip();
    if (!address.matches(".+:\\d{1,5}")
        || Utils.getHost(address) == null
        || Utils.getPort(address) > 0xffff) {
      throw new ConfigException(SERVERS, address, "must be HOST:PORT");
    }
    return new Node(-1, Utils.getHost(address), Utils.getPort(address));
  }

  boolean usesTls() {
    return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
  }

  @Nullable PeerCredentials credentials() {
    return NodeCredentials.isNeeded(protocol) ? NodeCredentials.ofClient(values) : null;
  }
}
