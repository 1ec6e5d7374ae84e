package io.millrace.console.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The call `topic/settings`: each setting, where its value comes from, and what it would be
/// otherwise.
final class SettingsCall implements CallHandler {

  private static final Pattern TAG = Pattern.compile("</?[a-zA-Z][^>]*>");

  private final NodeView node;
  private final ClusterClients clients;

  SettingsCall(NodeView node, ClusterClients clients) {
    this.node = node;
    this.clients = clients;
  }

  record Setting(
      String key,
      @Nullable String value,
      String source,
      @Nullable String byDefault,
      @Nullable String doc) {
    @JsonProperty("default")
    @Override
    public @Nullable String byDefault() {
      return byDefault;
    }
  }

  record Settings(List<Setting> rows) {}

  @Override
  public void handle(Call call) throws CallFailure, IOException, InterruptedException {
    String name = TopicCalls.find(node, call.visitor(), call.parameter("name")).name();
    call.visitor().require(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, name);
    call.answer(
        new Settings(
            of(clients, name).entries().stream()
                .sorted(
                    Comparator.comparing(
                            (ConfigEntry it) -> it.source() != ConfigSource.DYNAMIC_TOPIC_CONFIG)
                        .thenComparing(ConfigEntry::name))
                .map(SettingsCall::row)
                .toList()));
  }

  private static Config of(ClusterClients clients, String topic)
      throws CallFailure, InterruptedException {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    try {
      return clients
          .admin()
          .describeConfigs(
              List.of(resource),
              new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true))
          .all()
          .get()
          .getOrDefault(resource, new Config(List.of()));
    } catch (ExecutionException e) {
      throw new CallFailure(502, "The cluster does not tell them: " + e.getMessage());
    }
  }

  /// The next synonym is what holds without the topic's own value.
  private static Setting row(ConfigEntry entry) {
    String otherwise =
        entry.synonyms().stream()
            .filter(it -> it.source() != ConfigSource.DYNAMIC_TOPIC_CONFIG)
            .map(ConfigEntry.ConfigSynonym::value)
            .findFirst()
            .orElse(null);
    return new Setting(
        entry.name(),
        entry.isSensitive() ? null : entry.value(),
        source(entry.source()),
        otherwise,
        plain(entry.documentation()));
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
