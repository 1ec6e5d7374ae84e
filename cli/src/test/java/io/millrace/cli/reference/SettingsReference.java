package io.millrace.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.reference.Sections.Section;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.QueueSettings;
import io.millrace.server.config.ModuleKeys;
import io.millrace.server.config.SettingCatalog;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;

/// Renders the definitions of the settings that Kafka lacks.
final class SettingsReference {
  private static final List<Section> SECTIONS =
      List.of(
          new Section("Trash", "trash", "trash.md"),
          new Section("Consent", "change", "reviewed-changes.md#consent"),
          new Section("Backups", "backup", "backup.md"),
          new Section("Recovery", "coordinator|metadata", "recovery.md"),
          new Section("Logging and export", "log.file|log.format|export", "export.md"),
          new Section("Journal", "log.journal", "log-format.md#the-journal"),
          new Section("Storage", "log|producer", "background-work.md"),
          new Section("Tiered storage", "tier", "tier-stores.md"),
          new Section("Replication and regions", "min.insync|preferred|replica", "regions.md"),
          new Section("Cluster links", "link", "links.md"),
          new Section("Moving clients", "rebootstrap", "link-clients.md"),
          new Section("Balancer", "balancer", "balance.md"),
          new Section("Queues", "share|errors", "queues.md#group-settings"),
          new Section("Metrics", "metrics", "monitoring.md"),
          new Section("Audit log", "audit", "audit.md"),
          new Section("OpenID Connect", "console.openid", "console-sign-in.md#openid-connect"),
          new Section(
              "Records in the console", "console.(masks|schema|read.bytes)", "console-records.md"),
          new Section("Console", "console", "console.md"));

  private SettingsReference() {}

  static String markdown() {
    var page = new Sections(SECTIONS, "setting", "values", "default", "scope", "description");
    SettingCatalog.KEYS.values().stream()
        .filter(key -> !key.name.matches("export\\.\\w+\\.ssl\\..*")) // Kafka's client settings
        .forEach(key -> add(page, key, scope(key.name)));
    QueueSettings.DEFINITIONS.configKeys().values().forEach(key -> add(page, key, "group"));
    return page.markdown();
  }

  private static String scope(String name) {
    if (AddedTopicSettings.KEYS.containsKey(name)) {
      return "topic";
    }
    return ModuleKeys.isDynamic(name) ? "dynamic" : "static";
  }

  private static void add(Sections page, ConfigKey key, String scope) {
    assertThat(key.documentation).as("the description of " + key.name).isNotBlank();
    page.add(key.name, values(key), defaultValue(key), scope, key.documentation);
  }

  private static String values(ConfigKey key) {
    String type = key.type.name().toLowerCase(Locale.ROOT);
    String valid = key.validator == null ? "" : key.validator.toString();
    if (valid.isEmpty() || valid.contains("$$Lambda")) {
      return type;
    }
    return type
        + ": "
        + valid
            .replace(",...]", " or more")
            .replace(",...,", " to ")
            .replaceAll("^\\[(, )?|]$", "")
            .replaceAll("\\w+:[^\\s,]+", "`$0`");
  }

  private static String defaultValue(ConfigKey key) {
    if (!key.hasDefault() || key.defaultValue == null || key.type == ConfigDef.Type.PASSWORD) {
      return "";
    }
    return ConfigDef.convertToString(key.defaultValue, key.type);
  }
}
