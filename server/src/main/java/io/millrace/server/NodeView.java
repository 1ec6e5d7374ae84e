package io.millrace.server;

import io.millrace.coordination.group.GroupView;
import io.millrace.network.http.HttpRoutes;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.repair.Unrepaired;
import io.millrace.replication.session.FetchSessions;
import io.millrace.replication.traffic.TrafficBook;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.server.audit.AuditLog;
import io.millrace.server.config.EffectiveConfig;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.http.NodeRoutes;
import io.millrace.server.metrics.NodeMetrics;
import io.millrace.tiering.TierStatus;
import io.millrace.tiering.Tiering;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;

/// What a node shows to a part of its process that nothing in it needs: the web console, and what
/// sends logs and metrics elsewhere. Any thread.
public final class NodeView {

  private final NodeAssembly assembly;
  private final NodeConfig config;
  private final NodeRoutes routes;

  NodeView(NodeAssembly assembly, NodeConfig config, NodeRoutes routes) {
    this.assembly = assembly;
    this.config = config;
    this.routes = routes;
  }

  public NodeConfig config() {
    return config;
  }

  /// The same with what was set in the running cluster.
  public EffectiveConfig settings() {
    return assembly.settings();
  }

  /// Whether this node has had no contact with an active controller for several seconds.
  public boolean hasLostController() {
    return assembly.hasLostController();
  }

  public String clusterId() {
    return assembly.clusterId();
  }

  /// The cluster as this node saw it last; empty in the beginning.
  public MetadataImage image() {
    MetadataImage image = assembly.image();
    return image == null ? MetadataImage.EMPTY : image;
  }

  /// What this broker hosts.
  public TopicTable hosted() {
    return assembly.hosted();
  }

  /// The groups that this broker coordinates in one partition of the offsets topic.
  public CompletableFuture<List<GroupView>> groups(TopicPartition shard) {
    BrokerAssembly broker = assembly.brokerSide();
    return broker == null
        ? CompletableFuture.completedFuture(List.of())
        : broker.coordinators().groups().groups(shard);
  }

  /// The tiered partitions that this broker leads.
  public CompletableFuture<List<TierStatus>> tiered() {
    BrokerAssembly broker = assembly.brokerSide();
    Tiering tiering = broker == null ? null : broker.tiering();
    return tiering == null ? CompletableFuture.completedFuture(List.of()) : later(tiering::status);
  }

  /// Corrupt batches of this broker's replicas that could not be repaired.
  public CompletableFuture<List<Unrepaired>> unrepaired() {
    BrokerAssembly broker = assembly.brokerSide();
    return broker == null
        ? CompletableFuture.completedFuture(List.of())
        : later(broker.partitions().repairs()::unrepaired);
  }

  private static <T> CompletableFuture<T> later(Consumer<Consumer<T>> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    question.accept(answer::complete);
    return answer;
  }

  /// Where consumers are that read from this broker.
  public List<FetchSessions.Place> readers() {
    return assembly.readers();
  }

  /// What went in and out of this broker's partitions.
  public TrafficBook traffic() {
    BrokerAssembly broker = assembly.brokerSide();
    return broker == null ? new TrafficBook() : broker.partitions().traffic();
  }

  public Authorization rights() {
    return assembly.rights();
  }

  /// The audit log, where the configuration asks for one.
  public Optional<AuditLog> audit() {
    return assembly.audit();
  }

  /// The certificates of a listener for clients; empty where none has any.
  public Optional<Supplier<TlsSettings>> certificates() {
    return assembly.certificates();
  }

  /// See [NodeMetrics#collect].
  public CompletableFuture<MetricSource> metrics() {
    return routes.metrics().collect();
  }

  /// A new table with the node's HTTP routes.
  public HttpRoutes httpRoutes(boolean withMetrics) {
    return routes.table(withMetrics);
  }

  /// Has this node answer a request of a user, with the user's rights. The answer comes on any
  /// thread.
  public CompletableFuture<ApiMessage> ask(Caller user, ApiMessage request) {
    return assembly.userRequests().ask(user, request);
  }
}
