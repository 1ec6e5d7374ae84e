package io.millrace.linking.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.host.LinkSettings;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.state.Link;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Refuses a `tier.store` that is shared with a source of an earlier release, which has no
/// handshake.
record TierStoreCheck(LinkHost host, Link link) {
  static final String SHARED =
      "Both clusters have the same tier.store. A mirror has its source's topic id, so give each cluster its own bucket, prefix or folder.";

  /// @return the warnings
  CompletableFuture<List<String>> run(RemoteMetadata source) {
    String own = host.settings().tierStore();
    if (link.remoteSupportsLinks() || own.isEmpty()) {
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
        .thenApply(response -> {
          var result = ((DescribeConfigsResponseData) response).results().getFirst();
          Preflight.require(
              result.configs().stream()
                  .noneMatch(
                      it -> it.value() != null && LinkSettings.hashOfStore(it.value()).equals(own)),
              SHARED);
          return result.errorCode() == Errors.NONE.code()
              ? List.of()
              : List.of(
                  "The source's tier.store is unchecked, which needs DESCRIBE_CONFIGS on its cluster. If it runs Millrace, it must use another store than this cluster.");
        });
  }
}
