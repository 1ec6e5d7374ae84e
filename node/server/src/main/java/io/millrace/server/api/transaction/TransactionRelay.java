package io.millrace.server.api.transaction;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.message.Interceptor;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.replication.region.RouteTag;
import io.millrace.replication.region.RoutedConnections;
import io.millrace.runtime.EventLoop;
import io.millrace.security.Authorization;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Relays requests between a transaction coordinator and a partition leader whose regions have lost
/// each other. Thread-safe.
///
/// A marker that was stuck on the failed link can arrive long after its retry. It would end a later
/// transaction of a producer that keeps its epoch, so the target rejects overtaken markers.
public final class TransactionRelay {
  private static final int TIMEOUT_MS = 5_000;

  private final int nodeId;
  private final RoutedConnections connections;
  private final EventLoop loop;
  private final Authorization authorization;
  private final Map<Integer, RouteTag> latestMarkers = new ConcurrentHashMap<>();

  /// @param loop the loop of `connections`
  public TransactionRelay(
      int nodeId, RoutedConnections connections, EventLoop loop, Authorization authorization) {
    this.nodeId = nodeId;
    this.connections = connections;
    this.loop = loop;
    this.authorization = authorization;
  }

  public ApiTable around(ApiTable table) {
    return table.intercept(
        Interceptor.RELAY, local -> (request, body, out) -> handle(local, request, body, out));
  }

  private void handle(
      ApiHandler<ApiMessage> local, Request request, ApiMessage body, Responder out) {
    RouteTag tag = RouteTag.of(body);
    if (tag == null) {
      local.handle(request, body, out);
      return;
    }
    authorization.requireOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
    ApiKeys api = request.header().apiKey();
    if (tag.target() != nodeId) {
      var unchanged = new PeerRequest(api, request.version(), request.version(), _ -> body);
      var handler =
          ResponseHandler.parsed(
              api, out::respond, failure -> out.fail(new NetworkException(failure.reason())));
      loop.execute(() -> connections.relay(tag.target(), unchanged, TIMEOUT_MS, handler));
    } else if (api == ApiKeys.WRITE_TXN_MARKERS && isOvertaken(tag)) {
      out.fail(new NetworkException("A later request of this coordinator has arrived first"));
    } else {
      local.handle(request, body, out);
    }
  }

  private boolean isOvertaken(RouteTag tag) {
    return !tag.equals(
        latestMarkers.merge(tag.sender(), tag, (latest, _) -> tag.precedes(latest) ? latest : tag));
  }

  public void close() {
    loop.execute(connections::close);
  }
}
