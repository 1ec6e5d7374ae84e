package io.millrace.security;

import io.millrace.metadata.config.Plugins;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.authorizer.AclMutator;
import org.apache.kafka.metadata.authorizer.ClusterMetadataAuthorizer;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rights as the class in `authorizer.class.name` grants them. Kafka's StandardAuthorizer reads the
/// ACLs of the cluster's metadata.
public final class PluggedAuthorization implements Authorization, AutoCloseable {

  private static final String CLASS_NAME = "authorizer.class.name";

  /// Kafka's authorizer does not expect a user of this name among users with ACLs.
  private static final String EVERYBODY = "*";

  /// Tells of each decision at DEBUG, so that each has to be made.
  private static final Logger AUDIT = LoggerFactory.getLogger("kafka.authorizer.logger");

  private final Plugin<Authorizer> plugin;
  private final Authorizer authorizer;

  /// Whether nothing but the ACLs of the cluster's metadata decides.
  private final boolean byAcls;

  private final AtomicLong version = new AtomicLong();
  private volatile Map<String, String> origins = Map.of();

  private PluggedAuthorization(Plugin<Authorizer> plugin) {
    this.plugin = plugin;
    this.authorizer = plugin.get();
    this.byAcls = authorizer.getClass() == StandardAuthorizer.class;
  }

  /// What an authorizer is told of its node.
  ///
  /// @param endpoints that clients and brokers use
  /// @param interBrokerEndpoint one of them
  /// @param earlyStartListeners that serve before the authorizer is ready
  public record ServerInfo(
      ClusterResource clusterResource,
      int brokerId,
      Collection<Endpoint> endpoints,
      Endpoint interBrokerEndpoint,
      Collection<String> earlyStartListeners)
      implements AuthorizerServerInfo {}

  /// @param className of an [Authorizer]
  /// @param settings all of the node's, as they are written
  /// @param role of the node, as the authorizer's metrics name it
  public static PluggedAuthorization of(
      String className, Map<String, ?> settings, Time time, String role) {
    return new PluggedAuthorization(
        Plugin.wrapInstance(
            Plugins.create(CLASS_NAME, className, Authorizer.class, settings),
            new Metrics(time),
            CLASS_NAME,
            "role",
            role));
  }

  /// Has the controller of this process take the changes of ACLs.
  public void changeBy(AclMutator controller) {
    if (authorizer instanceof ClusterMetadataAuthorizer standard) {
      standard.setAclMutator(controller);
    }
  }

  /// The authorizer has taken other ACLs.
  public void onAcls() {
    version.incrementAndGet();
  }

  /// An operation on a topic that holds another topic's records must be allowed on both.
  ///
  /// @param origins the other topic, by the name of the copy
  public void onOrigins(Map<String, String> origins) {
    this.origins = origins;
    version.incrementAndGet();
  }

  @Override
  public long version() {
    return byAcls && !AUDIT.isDebugEnabled() ? version.get() : UNSTEADY;
  }

  /// Tells the authorizer where it is.
  ///
  /// @return complete once it can judge what clients ask for
  public CompletionStage<?> start(ServerInfo server) {
    return CompletableFuture.allOf(
        authorizer.start(server).values().stream()
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new));
  }

  @Override
  public Optional<Plugin<Authorizer>> plugin() {
    return Optional.of(plugin);
  }

  @Override
  public boolean allows(
      Caller caller, AclOperation operation, ResourceType type, String name, Refusal refusal) {
    if (caller.isNode()) {
      return true;
    }
    if (EVERYBODY.equals(caller.principal().getName())) {
      return false;
    }
    return decide(caller, operation, type, name, refusal)
        && (type != ResourceType.TOPIC || allowsOnOrigin(caller, operation, name, refusal));
  }

  private boolean decide(
      Caller caller, AclOperation operation, ResourceType type, String name, Refusal refusal) {
    Action action =
        new Action(
            operation,
            new ResourcePattern(type, name, PatternType.LITERAL),
            1,
            true,
            refusal == Refusal.LOGGED);
    return authorizer.authorize(new CallerContext(caller), List.of(action)).getFirst()
        == AuthorizationResult.ALLOWED;
  }

  /// Brokers write the copies, and can fetch every topic anyway.
  private boolean allowsOnOrigin(
      Caller caller, AclOperation operation, String topic, Refusal refusal) {
    String origin = origins.get(topic);
    return origin == null
        || allowsOnCluster(caller, AclOperation.CLUSTER_ACTION, Refusal.QUIET)
        || decide(caller, operation, ResourceType.TOPIC, origin, refusal);
  }

  @Override
  public boolean allowsOnAny(Caller caller, AclOperation operation, ResourceType type) {
    return !EVERYBODY.equals(caller.principal().getName())
        && authorizer.authorizeByResourceType(new CallerContext(caller), operation, type)
            == AuthorizationResult.ALLOWED;
  }

  @Override
  public void close() {
    Utils.closeQuietly(plugin, "authorizer");
  }
}
