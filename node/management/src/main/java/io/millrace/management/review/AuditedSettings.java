package io.millrace.management.review;

import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Facts;
import io.millrace.admin.change.Resources;
import io.millrace.admin.text.Redaction;
import io.millrace.config.SettingTypes;
import io.millrace.management.audit.AuditedChange;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/// Describes a change of settings for the audit log, with the former values.
final class AuditedSettings {
  private AuditedSettings() {}

  static AuditedChange of(Configure change, Facts facts) {
    ConfigResource resource = change.resource();
    return AuditedChange.ofValues(
            resource.type().name(),
            resource.name(),
            change.set().entrySet().stream()
                .map(it ->
                    isPublic(resource, it.getKey())
                        ? it.getKey() + "=" + text(resource, it.getValue())
                        : it.getKey())
                .toList(),
            change.unset())
        .withBefore(
            Stream.concat(change.set().keySet().stream(), change.unset().stream())
                .filter(key -> isPublic(resource, key))
                .map(key -> key + "=" + before(resource, key, facts)));
  }

  private static String before(ConfigResource resource, String key, Facts facts) {
    if (facts.overrides(resource).get(key) instanceof String own) {
      return text(resource, own);
    }
    // Only the broker itself knows its properties file.
    String inherited =
        switch (resource.type()) {
          case TOPIC -> facts.inherited(resource, key);
          case BROKER -> facts.overrides(Resources.CLUSTER).get(key);
          case GROUP, CLIENT_METRICS, BROKER_LOGGER, UNKNOWN -> null;
        };
    return inherited == null ? "(default)" : text(resource, inherited) + " (default)";
  }

  /// A URL among a broker's settings may contain credentials.
  private static String text(ConfigResource resource, String value) {
    return resource.type() == ConfigResource.Type.BROKER ? Redaction.withoutSecrets(value) : value;
  }

  private static boolean isPublic(ConfigResource resource, String key) {
    return resource.type() != ConfigResource.Type.BROKER
        || !SettingTypes.isSecret(SettingTypes.ofBroker(key));
  }
}
