package io.millrace.replication.region;

import io.millrace.peer.BrokerConnections;
import io.millrace.peer.PeerFailure;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;

/// Connections to brokers that bypass a failed link between two regions. Requests in flight on that
/// link fail as soon as the failure is detected. Confined to its loop.
public final class RoutedConnections {
  private final BrokerConnections connections;
  private final RegionRoutes routes;

  /// @param loop the loop of `connections`
  public RoutedConnections(BrokerConnections connections, EventLoop loop, RegionRoutes routes) {
    this.connections = connections;
    this.routes = routes;
    routes.onRouteLost(broker -> loop.execute(() -> connections.disconnect(broker)));
  }

  /// Like [BrokerConnections#send]. The handler of the request's API must honor the [RouteTag].
  public void send(int broker, PeerRequest request, int timeoutMs, ResponseHandler handler) {
    RouteTag tag = routes.nextTag(broker);
    PeerRequest tagged =
        tag == null
            ? request
            : new PeerRequest(
                request.api(),
                request.oldestVersion(),
                request.latestVersion(),
                version -> tag.addTo(request.body().at(version)));
    connections.send(routes.nextHop(broker), tagged, timeoutMs, handler);
  }

  /// Passes another broker's request to its target. There is no second relay.
  public void relay(int target, PeerRequest request, int timeoutMs, ResponseHandler handler) {
    if (!routes.isResponsive(target)) {
      handler.onFailure(
          new PeerFailure(PeerFailure.Kind.UNREACHABLE, "broker " + target + " does not respond"));
    } else {
      connections.send(target, request, timeoutMs, handler);
    }
  }

  public void close() {
    connections.close();
  }
}
