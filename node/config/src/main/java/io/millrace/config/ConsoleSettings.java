package io.millrace.config;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The web console: properties that Kafka does not have.
///
/// @param listener where it is served; empty for nowhere
/// @param readOnly whether nothing can be changed by it
/// @param hostNames names by which browsers reach it, beside those that the node advertises
/// @param clusterName how people call the cluster
public record ConsoleSettings(
    Optional<MetricsAddress> listener,
    boolean readOnly,
    List<String> hostNames,
    Optional<String> clusterName) {

  public static final String LISTENER = "console.listener";
  public static final String READ_ONLY = "console.read.only";
  public static final String HOST_NAMES = "console.host.names";

  public static final String CLUSTER_NAME = "console.cluster.name";

  /// What browsers do not see of records. This and the following are read by the console alone.
  public static final String MASKS = "console.masks";

  public static final String READ_RATE = "console.read.bytes.per.second";
  public static final String REGISTRY = "console.schema.registry.url";
  public static final String REGISTRY_USER = "console.schema.registry.basic.auth.user.info";
  public static final String REGISTRY_TOKEN = "console.schema.registry.bearer.auth.token";
  public static final String OPENID_ISSUER = "console.openid.issuer";
  public static final String OPENID_CLIENT = "console.openid.client.id";
  public static final String OPENID_SECRET = "console.openid.client.secret";
  public static final String OPENID_SCOPES = "console.openid.scopes";
  public static final String OPENID_CLAIM = "console.openid.user.claim";

  public static final long DEFAULT_READ_RATE = 32 << 20;

  /// Reads a node's properties.
  ///
  /// @throws IllegalArgumentException saying which key has a value that cannot be
  public static ConsoleSettings of(Map<String, ?> properties) {
    String address = text(properties, LISTENER);
    Optional<MetricsAddress> listener = MetricsAddress.parse(address);
    if (!address.isEmpty() && listener.isEmpty()) {
      throw new IllegalArgumentException(LISTENER + " must be host:port");
    }
    String readOnly = text(properties, READ_ONLY);
    if (!readOnly.isEmpty() && !readOnly.equals("true") && !readOnly.equals("false")) {
      throw new IllegalArgumentException(READ_ONLY + " must be true or false");
    }
    return new ConsoleSettings(
        listener,
        readOnly.equals("true"),
        Arrays.stream(text(properties, HOST_NAMES).split(","))
            .map(String::strip)
            .filter(name -> !name.isEmpty())
            .toList(),
        Optional.of(text(properties, CLUSTER_NAME)).filter(name -> !name.isEmpty()));
  }

  /// A property's value; empty where it is not set.
  public static String text(Map<String, ?> properties, String key) {
    Object value = properties.get(key);
    return value == null ? "" : value.toString().strip();
  }
}
