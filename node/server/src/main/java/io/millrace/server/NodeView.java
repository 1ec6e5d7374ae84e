package io.millrace.server;

import io.millrace.config.NodeConfig;
import io.millrace.management.HealthService;
import io.millrace.management.audit.AuditLog;
import io.millrace.management.review.ChangeOperation;
import io.millrace.network.http.HttpRoutes;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.server.http.NodeRoutes;
import io.millrace.spi.management.OperationDispatcher;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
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

  /// The management API.
  public OperationDispatcher operations() {
    return assembly.operations();
  }

  public ChangeOperation changes() {
    return assembly.management().changes();
  }

  public HealthService health() {
    return assembly.management().health();
  }

  public String clusterId() {
    return assembly.clusterId();
  }

  /// The cluster as this node saw it last; empty in the beginning.
  public MetadataImage image() {
    MetadataImage image = assembly.image();
    return image == null ? MetadataImage.EMPTY : image;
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

  /// Changes when the node has loaded new TLS files for its connections to brokers.
  public List<X509Certificate> interBrokerCertificates() {
    return assembly.interBrokerCertificates();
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
