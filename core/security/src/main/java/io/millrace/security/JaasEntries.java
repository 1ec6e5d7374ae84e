package io.millrace.security;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;

/// Finds a listener's JAAS entries in Kafka's order: the mechanism's `sasl.jaas.config`, then the
/// sections `<listener>.KafkaServer` and `KafkaServer` of the JAAS file.
///
/// Both parsers quote unexpected words, which may be parts of a password. Errors here omit them.
final class JaasEntries {

  private static final String FILE = "java.security.auth.login.config";
  private static final String SECTION = "KafkaServer";

  private JaasEntries() {}

  /// Returns no entries if the mechanism has no configuration.
  ///
  /// @throws ConfigException if the setting or the file cannot be read
  static List<AppConfigurationEntry> load(
      ListenerName listener, String mechanism, Map<String, ?> settings) {
    if (settings.get(key(mechanism)) != null) {
      try {
        return JaasContext.loadServerContext(listener, mechanism, settings).configurationEntries();
      } catch (IllegalArgumentException e) {
        throw new ConfigException(
            listener.configPrefix()
                + key(mechanism)
                + " is missing or wrong: "
                + String.valueOf(e.getMessage()).replaceAll("'.*'", "[hidden]"));
      }
    }
    try {
      Configuration file = Configuration.getConfiguration();
      if (file.getAppConfigurationEntry(section(listener)) == null
          && file.getAppConfigurationEntry(SECTION) == null) {
        return List.of();
      }
      return JaasContext.loadServerContext(listener, mechanism, settings)
          .configurationEntries()
          .stream()
          .filter(entry -> appliesTo(mechanism, entry))
          .toList();
    } catch (SecurityException | IllegalArgumentException e) {
      String reason = String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage());
      throw new ConfigException(
          file()
              + " cannot be used: "
              + reason
                  .replaceAll("\\s+", " ")
                  .replaceAll(", (found|read) \\[(?!end of file).*", ""));
    }
  }

  /// A section lists the modules of all mechanisms, but these two accept only their own.
  private static boolean appliesTo(String mechanism, AppConfigurationEntry entry) {
    return switch (mechanism) {
      case SaslConfigs.GSSAPI_MECHANISM ->
          entry.getLoginModuleName().equals(KerberosTickets.MODULE);
      case OAuthBearerLoginModule.OAUTHBEARER_MECHANISM ->
          entry.getLoginModuleName().equals(OAuthBearerLoginModule.class.getName());
      default -> true;
    };
  }

  /// The setting or file that configures a mechanism, for error messages.
  static String source(String mechanism, Map<String, ?> settings) {
    return settings.get(key(mechanism)) != null ? key(mechanism) : file();
  }

  /// A sentence for errors about a missing entry.
  static String alternative(ListenerName listener) {
    return "The login module may also be in a section %s or %s of %s."
        .formatted(SECTION, section(listener), file());
  }

  private static String file() {
    return "the JAAS file " + System.getProperty(FILE, "(-D" + FILE + ")");
  }

  private static String section(ListenerName listener) {
    return listener.value().toLowerCase(Locale.ROOT) + "." + SECTION;
  }

  private static String key(String mechanism) {
    return mechanism.toLowerCase(Locale.ROOT) + "." + SaslConfigs.SASL_JAAS_CONFIG;
  }
}
