package io.millrace.management;

import io.millrace.admin.health.ObserverControllers;
import io.millrace.admin.health.QuorumView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.ControllerRegistration;
import org.apache.kafka.raft.KRaftConfigs;

/// Finds the controllers among the quorum's observers. A controller's registration outlasts its
/// role, so a node that is also a broker is asked for its roles. Thread-safe.
///
/// @param listener the name of the controller listener
/// @param brokers sends a request to the broker with that id
public record ObserverProbe(
    Supplier<MetadataImage> image,
    String listener,
    BiFunction<Integer, ApiMessage, CompletableFuture<ApiMessage>> brokers) {

  /// Never fails. Sends no request unless an observer has registered as a controller.
  public CompletableFuture<ObserverControllers> controllers(QuorumView quorum) {
    ClusterImage cluster = image.get().cluster();
    Map<Integer, String> endpoints = new TreeMap<>();
    Map<Integer, CompletableFuture<Boolean>> hasRole = new TreeMap<>();
    for (QuorumView.Member observer : quorum.observers()) {
      if (quorum.isDynamic()
          && cluster.controllers().get(observer.id()) instanceof ControllerRegistration registered
          && registered.node(listener).orElse(null) instanceof Node node) {
        endpoints.put(node.id(), Utils.formatAddress(node.host(), node.port()));
        if (cluster.brokers().containsKey(node.id())) {
          hasRole.computeIfAbsent(node.id(), this::hasControllerRole);
        }
      }
    }
    return CompletableFuture.allOf(hasRole.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          hasRole.forEach((id, result) -> {
            if (!result.resultNow()) {
              endpoints.remove(id);
            }
          });
          return new ObserverControllers(endpoints);
        });
  }

  /// True unless the broker reports otherwise.
  private CompletableFuture<Boolean> hasControllerRole(int broker) {
    var roles =
        new DescribeConfigsResource()
            .setResourceType(ConfigResource.Type.BROKER.id())
            .setResourceName(Integer.toString(broker))
            .setConfigurationKeys(List.of(KRaftConfigs.PROCESS_ROLES_CONFIG));
    return brokers
        .apply(broker, new DescribeConfigsRequestData().setResources(List.of(roles)))
        .thenApply(response ->
            ((DescribeConfigsResponseData) response)
                .results().stream()
                    .flatMap(result -> result.configs().stream())
                    .allMatch(entry -> entry.value().contains("controller")))
        .exceptionally(_ -> true);
  }
}
