package io.millrace.server.http;

import io.millrace.config.MetricsSecurity;
import io.millrace.management.metrics.NodeMetrics;
import io.millrace.network.http.Answer;
import io.millrace.network.http.HttpRoute;
import io.millrace.network.http.HttpRoutes;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Builds the route table that the metrics listener serves and the console extends.
///
/// @param syncState see [SyncState]
public record NodeRoutes(
    Supplier<NodeState> state,
    Supplier<NodeState> syncState,
    NodeMetrics metrics,
    MetricsSecurity security) {

  /// @param withMetrics false on an address other than `metrics.listener`
  public HttpRoutes table(boolean withMetrics) {
    // Liveness ignores the rest of the cluster: restarting this node would not repair a quorum.
    HttpRoutes routes =
        new HttpRoutes()
            .get("/livez", probe(state, now -> now != NodeState.FAILED))
            .get("/readyz", probe(state, now -> now == NodeState.READY))
            .get("/syncz", probe(syncState, now -> now == NodeState.READY));
    return withMetrics ? routes.get("/metrics", new MetricsRoute(metrics, security)) : routes;
  }

  private static HttpRoute probe(Supplier<NodeState> state, Predicate<NodeState> passes) {
    return (_, _) -> {
      NodeState now = state.get();
      Answer response =
          passes.test(now) ? Answer.text(200, "ok") : Answer.text(503, now.description());
      return new HttpRoute.Accepted(0, (_, flow) -> flow.send(response));
    };
  }
}
