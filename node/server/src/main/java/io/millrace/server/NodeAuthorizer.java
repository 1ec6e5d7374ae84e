package io.millrace.server;

import io.millrace.config.NodeConfig;
import io.millrace.coordination.execution.WorldTime;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.image.ImageListener;
import io.millrace.runtime.World;
import io.millrace.security.Authorization;
import io.millrace.security.PluggedAuthorization;
import io.millrace.security.PluggedAuthorization.ServerInfo;
import io.millrace.server.api.security.SideTopicOrigins;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.publisher.AclPublisher;
import org.apache.kafka.server.config.ServerConfigs;
import org.jspecify.annotations.Nullable;

/// The node's one authorizer, which its broker and its controller share.
///
/// @param authorization what handlers ask
/// @param follower takes the ACLs of each image into the authorizer
/// @param ready complete once it can judge what clients ask for
record NodeAuthorizer(
    Authorization authorization, ImageListener follower, CompletionStage<?> ready) {

  /// Makes what `authorizer.class.name` names, and has it follow the metadata. Where nothing is
  /// named, everybody may do everything.
  ///
  /// @param endpoints that clients and brokers use
  /// @param onFault told where the authorizer does not take an ACL: nobody's rights are known then
  static NodeAuthorizer of(
      World world,
      NodeConfig config,
      String clusterId,
      List<Endpoint> endpoints,
      QuorumNode quorum,
      BiConsumer<String, Throwable> onFault) {
    String className = config.values().getString(ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG);
    if (className.isBlank()) {
      return new NodeAuthorizer(
          Authorization.ALLOW_ALL, (_, _, _) -> {}, CompletableFuture.completedStage(null));
    }
    String role = config.roles().broker() ? "broker" : "controller";
    PluggedAuthorization authorization =
        PluggedAuthorization.of(
            className.trim(), config.values().originals(), new WorldTime(world.clock()), role);
    if (config.roles().controller()) {
      authorization.changeBy(quorum.controller());
    }
    CompletionStage<?> ready =
        authorization.start(
            new ServerInfo(
                new ClusterResource(clusterId),
                config.nodeId(),
                endpoints,
                interBroker(config, endpoints),
                earlyListeners(config)));
    return new NodeAuthorizer(
        authorization, follower(config.nodeId(), role, authorization, onFault), ready);
  }

  /// Controllers need each other to read the metadata, with the ACLs in it.
  private static List<String> earlyListeners(NodeConfig config) {
    @Nullable List<String> named =
        config.values().getList(ServerConfigs.EARLY_START_LISTENERS_CONFIG);
    return named == null
        ? config.listeners().controllerNames().stream().map(ListenerName::value).toList()
        : named;
  }

  private static ImageListener follower(
      int nodeId,
      String role,
      PluggedAuthorization authorization,
      BiConsumer<String, Throwable> onFault) {
    AclPublisher publisher =
        new AclPublisher(
            nodeId,
            (message, cause) -> {
              RuntimeException fault = new IllegalStateException(message, cause);
              onFault.accept("The authorizer failed: " + message, fault);
              return fault;
            },
            role,
            authorization.plugin());
    return (delta, image, manifest) -> {
      if (SideTopicOrigins.areChanged(delta)) {
        authorization.onOrigins(SideTopicOrigins.of(image));
      }
      try {
        publisher.onMetadataUpdate(delta, image, manifest);
      } finally {
        if (delta.aclsDelta() != null) {
          authorization.onAcls();
        }
      }
    };
  }

  private static Endpoint interBroker(NodeConfig config, List<Endpoint> endpoints) {
    return endpoints.stream()
        .filter(endpoint ->
            ListenerName.normalised(endpoint.listener()).equals(config.listeners().interBroker()))
        .findFirst()
        .orElseGet(endpoints::getFirst);
  }

  /// The same, with refusals in the audit log.
  NodeAuthorizer with(NodeAudit audit) {
    return new NodeAuthorizer(audit.over(authorization), follower, ready);
  }

  void close() {
    authorization.plugin().ifPresent(plugin -> Utils.closeQuietly(plugin, "authorizer"));
  }
}
