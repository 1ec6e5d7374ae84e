package io.millrace.admin.config;

import io.millrace.admin.client.Futures;
import io.millrace.admin.text.Secrets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSynonym;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/// The settings of a resource, and the values that it inherits.
///
/// @param broker the settings of one broker, for inherited values; empty if they are not readable
public record ConfigSnapshot(ConfigResource resource, Config own, Config broker) {
  private static final Config UNREADABLE = new Config(List.of());
  private static final int BROKER_TIMEOUT_MS = 3_000;

  /// Settings that the user may not describe are unknown.
  ///
  /// @param inherited whether the values behind a topic's overrides are needed. Reading them
  ///   requires a cluster ACL, and a denial is audited.
  public static ConfigSnapshot read(Admin admin, ConfigResource resource, boolean inherited) {
    Config own;
    try {
      own = describe(admin, resource, null);
    } catch (AuthorizationException _) {
      own = UNREADABLE;
    }
    boolean needsBroker =
        (inherited && resource.type() == ConfigResource.Type.TOPIC) || resource.isDefault();
    return new ConfigSnapshot(resource, own, needsBroker ? anyBroker(admin) : own);
  }

  private static Config anyBroker(Admin admin) {
    try {
      return Futures.get(admin.describeCluster().nodes()).stream()
          .findFirst()
          .map(node ->
              describe(
                  admin,
                  new ConfigResource(ConfigResource.Type.BROKER, node.idString()),
                  BROKER_TIMEOUT_MS))
          .orElse(UNREADABLE);
    } catch (ApiException _) {
      return UNREADABLE;
    }
  }

  private static Config describe(
      Admin admin, ConfigResource resource, @Nullable Integer timeoutMs) {
    var options =
        new DescribeConfigsOptions()
            .includeSynonyms(true)
            .includeDocumentation(true)
            .timeoutMs(timeoutMs);
    return Futures.get(admin.describeConfigs(List.of(resource), options).values(), resource);
  }

  /// The cluster-wide default lists only its overrides, so a broker supplies the other keys.
  public Config definitions() {
    return resource.isDefault() ? broker : own;
  }

  public boolean isSensitive(String key) {
    ConfigEntry entry = definitions().get(key);
    return entry == null ? Secrets.has(key) : entry.isSensitive();
  }

  /// The value that is set on the resource itself; null if there is none, or if it is sensitive.
  public @Nullable String override(String key) {
    ConfigEntry entry = own.get(key);
    return entry != null && entry.source() == ownSource() ? entry.value() : null;
  }

  /// The value in effect; null if it is unknown or has no default.
  public @Nullable String effective(String key) {
    ConfigEntry entry = own.get(key);
    return entry != null && entry.value() != null ? entry.value() : inherited(key);
  }

  /// The value in effect without an override; null if it is unknown or has no default.
  public @Nullable String inherited(String key) {
    ConfigEntry entry = own.get(key);
    if (entry != null && entry.source() != ownSource() && entry.value() != null) {
      return entry.value();
    }
    ConfigSynonym next = nextSynonym(key);
    if (next != null) {
      return next.value();
    }
    if (key.equals("retention.ms") || key.equals("log.retention.ms")) {
      String minutes = millis("log.retention.minutes", TimeUnit.MINUTES);
      return minutes != null ? minutes : millis("log.retention.hours", TimeUnit.HOURS);
    }
    return null;
  }

  /// The source of the value in effect.
  public ConfigSource source(String key) {
    ConfigEntry entry = own.get(key);
    ConfigSynonym next = nextSynonym(key);
    return entry != null
        ? entry.source()
        : next != null ? next.source() : ConfigSource.DEFAULT_CONFIG;
  }

  /// Skips synonyms in other units, such as `log.retention.hours` for `retention.ms`.
  private @Nullable ConfigSynonym nextSynonym(String key) {
    ConfigEntry entry = definitions().get(key);
    return entry == null
        ? null
        : entry.synonyms().stream()
            .filter(it -> it.source() != ownSource() && it.value() != null)
            .filter(
                it -> !resource.isDefault() || it.source() != ConfigSource.DYNAMIC_BROKER_CONFIG)
            .filter(it -> it.name().equals(key) || !it.name().matches(".*\\.(hours|minutes)"))
            .findFirst()
            .orElse(null);
  }

  private @Nullable String millis(String key, TimeUnit unit) {
    ConfigEntry entry = broker.get(key);
    return entry == null || entry.value() == null
        ? null
        : Long.toString(Math.max(-1, unit.toMillis(Long.parseLong(entry.value().strip()))));
  }

  private ConfigSource ownSource() {
    return switch (resource.type()) {
      case TOPIC -> ConfigSource.DYNAMIC_TOPIC_CONFIG;
      case BROKER ->
          resource.isDefault()
              ? ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
              : ConfigSource.DYNAMIC_BROKER_CONFIG;
      case BROKER_LOGGER -> ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG;
      case GROUP -> ConfigSource.DYNAMIC_GROUP_CONFIG;
      case CLIENT_METRICS -> ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG;
      case UNKNOWN -> ConfigSource.UNKNOWN;
    };
  }
}
