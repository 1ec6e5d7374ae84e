package io.millrace.management.review;

import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Facts;
import io.millrace.management.audit.AuditedChange;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.server.config.AbstractKafkaConfig;

/// Describes a change of settings for the audit log, with the former values.
final class AuditedSettings {
  private static final Set<ConfigDef.Type> NEVER_SECRET =
      EnumSet.of(
          ConfigDef.Type.BOOLEAN,
          ConfigDef.Type.SHORT,
          ConfigDef.Type.INT,
          ConfigDef.Type.LONG,
          ConfigDef.Type.DOUBLE);

  private AuditedSettings() {}

  static AuditedChange of(Configure change, Facts facts) {
    ConfigResource resource = change.resource();
    return AuditedChange.ofValues(
            resource.type().name(),
            resource.name(),
            change.set().entrySet().stream()
                .map(it ->
                    isPublic(resource, it.getKey())
                        ? it.getKey() + "=" + it.getValue()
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
      return own;
    }
    return resource.type() == ConfigResource.Type.TOPIC
            && facts.inherited(resource, key) instanceof String inherited
        ? inherited + " (default)"
        : "(default)";
  }

  /// Any text among a broker's settings may be a secret.
  private static boolean isPublic(ConfigResource resource, String key) {
    return resource.type() != ConfigResource.Type.BROKER
        || (AbstractKafkaConfig.CONFIG_DEF.configKeys().get(key)
                instanceof ConfigDef.ConfigKey known
            && NEVER_SECRET.contains(known.type));
  }
}
