package io.millrace.linking.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkSpec;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.host.LinkSettings;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.state.Link;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/// Keeps mirrors out of a `tier.store` that may be shared. A source of an earlier release has no
/// handshake, and describes only whether the setting is present.
record TierStoreCheck(LinkHost host, Link link) {

  /// @return the warnings
  CompletableFuture<List<String>> run(RemoteMetadata source) {
    String own = host.settings().tierStore();
    if (link.remoteSupportsLinks()
        || own.isEmpty()
        || LinkSpec.matches(
            link.spec().settingsExclude(), TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)) {
      return completedFuture(List.of());
    }
    Preflight.require(!source.brokers().isEmpty(), "The source has no available broker.");
    Node broker = source.brokers().values().iterator().next();
    var resource =
        new DescribeConfigsResource()
            .setResourceType(ConfigResource.Type.BROKER.id())
            .setResourceName(broker.idString())
            .setConfigurationKeys(List.of(LinkSettings.TIER_STORE));
    return host.remote(link)
        .send(broker, new DescribeConfigsRequestData().setResources(List.of(resource)))
        .thenCompose(response -> {
          var result = ((DescribeConfigsResponseData) response).results().getFirst();
          Preflight.require(
              result.configs().stream()
                  .allMatch(it -> it.configSource() == ConfigSource.DEFAULT_CONFIG.id()),
              "The source runs a release before 0.3, so the link cannot rule out that both clusters have the same tier.store. Upgrade the source, or add --exclude-settings remote.storage.enable.");
          return result.errorCode() == Errors.NONE.code()
              ? completedFuture(List.<String>of())
              : requireNoTieredTopic(source)
                  .thenApply(_ ->
                      List.of(
                          "The source's tier.store is unchecked, which needs DESCRIBE_CONFIGS on its cluster. If it runs Millrace, it must use another store than this cluster."));
        });
  }

  private CompletableFuture<?> requireNoTieredTopic(RemoteMetadata source) {
    List<DescribeConfigsResource> topics =
        source.topics().values().stream()
            .filter(topic -> link.selectsTopic(topic.name()))
            .map(topic ->
                new DescribeConfigsResource()
                    .setResourceType(ConfigResource.Type.TOPIC.id())
                    .setResourceName(topic.name())
                    .setConfigurationKeys(List.of(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)))
            .toList();
    return host.remote(link)
        .send(new DescribeConfigsRequestData().setResources(topics))
        .thenAccept(response ->
            Preflight.require(
                ((DescribeConfigsResponseData) response)
                    .results().stream()
                        .flatMap(result -> result.configs().stream())
                        .noneMatch(setting -> Boolean.parseBoolean(setting.value())),
                "The source has tiered topics, and the link cannot rule out that both clusters have the same tier.store. Grant DESCRIBE_CONFIGS on the source's cluster, or add --exclude-settings remote.storage.enable."));
  }
}
