package io.millrace.console.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.config.ConfigSnapshot;
import io.millrace.admin.config.SettingUnits;
import io.millrace.console.access.BrokerResource;
import io.millrace.console.call.Call;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The calls `topic/settings` and `broker/settings`: each setting, where its value comes from, and
/// what it would be otherwise.
record SettingsCall(NodeView node, ClusterClients clients) {

  private static final Pattern TAG = Pattern.compile("</?[a-zA-Z][^>]*>");

  record Setting(
      String key,
      @Nullable String value,
      String source,
      @Nullable String byDefault,
      @Nullable String display,
      @Nullable String defaultDisplay,
      @Nullable String doc,
      boolean readOnly,
      boolean sensitive) {
    @JsonProperty("default")
    @Override
    public @Nullable String byDefault() {
      return byDefault;
    }
  }

  record Settings(List<Setting> rows) {}

  void topic(Call call) throws CallFailure, IOException {
    String name = TopicCalls.find(node, call.visitor(), call.parameter("name")).name();
    call.visitor().require(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, name);
    call.answer(settings(new ConfigResource(ConfigResource.Type.TOPIC, name)));
  }

  void broker(Call call) throws CallFailure, IOException {
    call.answer(
        settings(BrokerResource.find(node, call.visitor(), String.valueOf(call.parameter("id")))));
  }

  private Settings settings(ConfigResource resource) throws CallFailure {
    ConfigSnapshot snapshot;
    try {
      snapshot = ConfigSnapshot.read(clients.admin(), resource, true);
    } catch (ApiException e) {
      throw new CallFailure(502, "The settings cannot be read: " + e.getMessage());
    }
    if (snapshot.definitions().entries().isEmpty()) {
      throw new CallFailure(502, "No broker returned the settings");
    }
    return new Settings(
        snapshot.definitions().entries().stream()
            .filter(entry -> !resource.isDefault() || !entry.isReadOnly())
            .map(entry -> row(snapshot, entry))
            .sorted(
                Comparator.comparing((Setting it) -> !it.source.equals("topic"))
                    .thenComparing(Setting::key))
            .toList());
  }

  private static Setting row(ConfigSnapshot snapshot, ConfigEntry entry) {
    String key = entry.name();
    ConfigSource source = snapshot.source(key);
    boolean file =
        snapshot.resource().type() == ConfigResource.Type.BROKER
            && source == ConfigSource.STATIC_BROKER_CONFIG;
    return new Setting(
        key,
        snapshot.effective(key),
        file ? "file" : source(source),
        snapshot.inherited(key),
        SettingUnits.display(key, snapshot.effective(key)),
        SettingUnits.display(key, snapshot.inherited(key)),
        plain(entry.documentation()),
        entry.isReadOnly(),
        entry.isSensitive());
  }

  /// Kafka writes its documentation for a web page of its own.
  private static @Nullable String plain(@Nullable String doc) {
    return doc == null
        ? null
        : TAG.matcher(doc)
            .replaceAll("")
            .replace("&lt;", "<")
            .replace("&gt;", ">")
            .replace("&amp;", "&");
  }

  private static String source(ConfigSource source) {
    return switch (source) {
      case DYNAMIC_TOPIC_CONFIG -> "topic";
      case DYNAMIC_BROKER_CONFIG, STATIC_BROKER_CONFIG -> "broker";
      case DYNAMIC_DEFAULT_BROKER_CONFIG -> "cluster";
      default -> "default";
    };
  }
}
