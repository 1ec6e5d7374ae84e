package io.millrace.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.reference.Sections.Section;
import io.millrace.config.ModuleKeys;
import io.millrace.config.SettingCatalog;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.QueueSettings;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;

/// Renders the definitions of the settings that Kafka lacks.
final class SettingsReference {
  private static final List<Section> SECTIONS =
      List.of(
          new Section("Durability", "write", "operate/disks.md#durability"),
          new Section("Trash", "trash", "operate/trash.md"),
          new Section("Consent", "change", "operate/reviewed-changes.md#consent"),
          new Section("Backups", "backup", "operate/backup.md"),
          new Section("Recovery", "coordinator|metadata", "operate/recovery.md"),
          new Section("Logging and export", "log.file|log.format|export", "operate/export.md"),
          new Section("Journal", "log.journal", "internals/log-format.md#the-journal"),
          new Section("Storage", "log|producer", "operate/resources.md#background-work"),
          new Section("Client state", "client.state", "limits.md#client-state"),
          new Section("Tiered storage", "tier", "operate/tiered-storage.md#stores"),
          new Section(
              "Replication and regions",
              "leader|min.insync|preferred|replica|warm.up",
              "operate/regions.md"),
          new Section("Cluster links", "link", "operate/links.md"),
          new Section("Moving clients", "rebootstrap", "operate/links.md#moving-clients"),
          new Section(
              "Adding partitions", "group.initialize", "use/hot-partitions.md#adding-partitions"),
          new Section("Balancer", "balancer", "operate/balance.md"),
          new Section("Queues", "share|errors", "use/queues.md#group-settings"),
          new Section("Metrics", "metrics", "operate/monitoring.md"),
          new Section("Other clusters' CAs", "ssl.application", "secure/two-clusters.md"),
          new Section("Certificates", "ssl", "secure/certificates.md#a-companys-crl"),
          new Section("Audit log", "audit", "secure/audit.md"),
          new Section(
              "OpenID Connect", "console.openid", "secure/authentication.md#openid-connect"),
          new Section(
              "Records in the console",
              "console.(masks|schema|read.bytes)",
              "use/console.md#formats"),
          new Section("Console", "console", "use/console.md"));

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
