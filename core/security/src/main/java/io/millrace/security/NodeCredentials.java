package io.millrace.security;

import io.millrace.peer.PasswordCredentials;
import io.millrace.peer.PeerCredentials;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.raft.KRaftConfigs;
import org.jspecify.annotations.Nullable;

/// Reads what this node signs in to others with. It stands in the JAAS text of the nodes' listener,
/// as in Kafka. For a password, the login module that the text names is not run.
public final class NodeCredentials {

  private static final String BROKERS =
      BrokerSecurityConfigs.SASL_MECHANISM_INTER_BROKER_PROTOCOL_CONFIG;
  private static final String CONTROLLERS = KRaftConfigs.SASL_MECHANISM_CONTROLLER_PROTOCOL_CONFIG;

  private static final String GSSAPI = SaslConfigs.GSSAPI_MECHANISM;
  private static final String OAUTHBEARER = OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;
  private static final String LOGIN_HANDLER = SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS;
  private static final String TOKEN_URL = SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL;
  private static final List<String> MECHANISMS =
      List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", OAUTHBEARER, GSSAPI);

  /// What a listener checks the tokens of others by. A client would check its own by them.
  private static final List<String> OF_VALIDATION =
      List.of(
          "sasl.oauthbearer.jwks.", "sasl.oauthbearer.expected.", "sasl.oauthbearer.jwt.validator");

  private NodeCredentials() {}

  /// Whether who connects to a listener of this protocol has to sign in.
  public static boolean isNeeded(@Nullable SecurityProtocol protocol) {
    return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
  }

  /// For a listener of brokers.
  ///
  /// @param settings of the listener: what has `listener.name.<name>.` in front counts before what
  ///   has not
  /// @throws ConfigException where nodes could not sign in to each other
  public static PeerCredentials ofBroker(ListenerName listener, Map<String, ?> settings) {
    return read(listener, BROKERS, mechanism(BROKERS, settings), settings);
  }

  /// For a listener of controllers, with the parameters of [#ofBroker].
  ///
  /// @throws ConfigException where nodes could not sign in to each other
  public static PeerCredentials ofController(ListenerName listener, Map<String, ?> settings) {
    String mechanism = mechanism(CONTROLLERS, settings);
    if (ScramMechanism.isScram(mechanism)) {
      throw new ConfigException(
          CONTROLLERS,
          mechanism,
          "controllers read SCRAM users from the cluster's metadata, which they cannot"
              + " reach before they have authenticated to each other. Set another mechanism, or"
              + " use client certificates");
    }
    return read(listener, CONTROLLERS, mechanism, settings);
  }

  /// For another cluster.
  ///
  /// @param settings parsed `sasl.*` settings of a Kafka client
  /// @throws ConfigException if they name no usable identity
  public static PeerCredentials ofClient(Map<String, ?> settings) {
    String mechanism = mechanism(SaslConfigs.SASL_MECHANISM, settings);
    AppConfigurationEntry entry;
    try {
      entry = JaasContext.loadClientContext(settings).configurationEntries().getFirst();
    } catch (IllegalArgumentException _) {
      // Its message may quote parts of a password.
      throw new ConfigException("sasl.jaas.config is missing or malformed");
    }
    if (hasPassword(mechanism)
        && !entry.getOptions().keySet().containsAll(List.of("username", "password"))) {
      throw new ConfigException("sasl.jaas.config needs a username and a password");
    }
    return credentials(mechanism, entry, settings);
  }

  private static String mechanism(String key, Map<String, ?> settings) {
    String mechanism = String.valueOf(settings.get(key));
    if (!MECHANISMS.contains(mechanism)) {
      throw new ConfigException(key, mechanism, "nodes can authenticate with one of " + MECHANISMS);
    }
    return mechanism;
  }

  /// Where the listener is this node's own, others sign in to it by the same mechanism.
  ///
  /// @throws ConfigException where it is not enabled
  public static void requireEnabled(PeerCredentials credentials, Map<String, ?> settings) {
    String key = BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG;
    if (!(settings.get(key) instanceof List<?> enabled)
        || !enabled.contains(credentials.mechanism())) {
      throw new ConfigException(
          key,
          settings.get(key),
          "must include " + credentials.mechanism() + ", which other nodes authenticate with");
    }
  }

  /// The `sasl.*` by which Kafka's own clients sign in as this node, for a listener of brokers.
  public static Map<String, Object> clientSettings(ListenerName listener, Map<String, ?> settings) {
    String mechanism = mechanism(BROKERS, settings);
    return clientSettings(mechanism, entry(listener, BROKERS, mechanism, settings), settings);
  }

  private static Map<String, Object> clientSettings(
      String mechanism, AppConfigurationEntry entry, Map<String, ?> settings) {
    Map<String, Object> client = new TreeMap<>();
    if (!hasPassword(mechanism)) {
      for (String key : new ConfigDef().withClientSaslSupport().names()) {
        Object value = SaslCallbacks.setting(settings, mechanism, key);
        if (value != null && OF_VALIDATION.stream().noneMatch(key::startsWith)) {
          client.put(key, value);
        }
      }
    }
    client.put(SaslConfigs.SASL_MECHANISM, mechanism);
    client.put(SaslConfigs.SASL_JAAS_CONFIG, new Password(text(entry)));
    if (mechanism.equals(OAUTHBEARER)) {
      if (client.containsKey(TOKEN_URL)) {
        client.putIfAbsent(LOGIN_HANDLER, OAuthBearerLoginCallbackHandler.class);
      } else if (!client.containsKey(LOGIN_HANDLER)
          && !entry.getOptions().containsKey("unsecuredLoginStringClaim_sub")) {
        throw new ConfigException(
            TOKEN_URL, null, "it must specify the token endpoint for this node");
      }
    } else if (mechanism.equals(GSSAPI)
        && !entry.getOptions().containsKey("serviceName")
        && entry.getOptions().get("principal") instanceof String principal) {
      // Nodes have one service, and this one's principal names it.
      client.putIfAbsent(SaslConfigs.SASL_KERBEROS_SERVICE_NAME, principal.split("[/@]", 2)[0]);
    }
    return client;
  }

  private static String text(AppConfigurationEntry entry) {
    StringBuilder text = new StringBuilder(entry.getLoginModuleName()).append(" required");
    new TreeMap<>(entry.getOptions())
        .forEach((name, value) -> text.append(" %s=\"%s\"".formatted(name, quoted(value))));
    return text.append(';').toString();
  }

  private static String quoted(@Nullable Object value) {
    return String.valueOf(value).replace("\\", "\\\\").replace("\"", "\\\"");
  }

  private static boolean hasPassword(String mechanism) {
    return !mechanism.equals(GSSAPI) && !mechanism.equals(OAUTHBEARER);
  }

  private static PeerCredentials read(
      ListenerName listener, String key, String mechanism, Map<String, ?> settings) {
    return credentials(mechanism, entry(listener, key, mechanism, settings), settings);
  }

  private static PeerCredentials credentials(
      String mechanism, AppConfigurationEntry entry, Map<String, ?> settings) {
    return hasPassword(mechanism)
        ? new PasswordCredentials(
            mechanism,
            String.valueOf(entry.getOptions().get("username")),
            String.valueOf(entry.getOptions().get("password")))
        : new LoginCredentials(mechanism, clientSettings(mechanism, entry, settings), settings);
  }

  /// The entry that says who this node is.
  private static AppConfigurationEntry entry(
      ListenerName listener, String key, String mechanism, Map<String, ?> settings) {
    List<AppConfigurationEntry> entries = JaasEntries.load(listener, mechanism, settings);
    String module = module(mechanism);
    for (AppConfigurationEntry entry : entries) {
      Map<String, ?> options = entry.getOptions();
      if (!entry.getLoginModuleName().equals(module)) {
        continue;
      }
      if (!hasPassword(mechanism)) {
        return entry;
      }
      if (options.get("username") instanceof String user
          && options.get("password") instanceof String password) {
        // Without the passwords of other users.
        return new AppConfigurationEntry(
            module, entry.getControlFlag(), Map.of("username", user, "password", password));
      }
    }
    throw new ConfigException(
        "%ssasl.jaas.config must contain this node's credentials, since %s is %s. Write it with the login module %s required%s; %s"
            .formatted(
                listener.saslMechanismConfigPrefix(mechanism),
                key,
                mechanism,
                module,
                usualOptions(mechanism),
                JaasEntries.alternative(listener)));
  }

  private static String module(String mechanism) {
    return switch (mechanism) {
      case "PLAIN" -> PlainLoginModule.class.getName();
      case GSSAPI -> KerberosTickets.MODULE;
      case OAUTHBEARER -> OAuthBearerLoginModule.class.getName();
      default -> ScramLoginModule.class.getName();
    };
  }

  private static String usualOptions(String mechanism) {
    return switch (mechanism) {
      case GSSAPI -> " useKeyTab=true storeKey=true keyTab=\"…\" principal=\"…\"";
      case OAUTHBEARER -> "";
      default -> " username=\"…\" password=\"…\"";
    };
  }
}
