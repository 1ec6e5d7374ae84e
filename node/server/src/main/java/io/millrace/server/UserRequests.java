package io.millrace.server;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ClientConnection;
import io.millrace.network.request.Request;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.security.Caller;
import io.millrace.security.ClientIdentity;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// Requests that a part of this process makes for a user. The node's own handlers answer them, so
/// that the user's rights hold and the audit log names the user, as over a connection.
///
/// @param apis of clients; null before the node was assembled
record UserRequests(World world, Supplier<@Nullable ApiTable> apis) {

  /// @param caller the user, and which API it asks for
  CompletableFuture<ApiMessage> ask(Caller caller, ApiMessage body) {
    ApiTable table = apis.get();
    ApiHandler<ApiMessage> handler = table == null ? null : table.handler(caller.api());
    if (handler == null) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(caller.api() + " is not served here"));
    }
    CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
    EventLoop loop = world.internalLoop();
    Request request =
        Request.of(
            caller,
            new RequestHeader(
                caller.api(), latest(caller.api()), String.valueOf(caller.clientId()), 0),
            new Inside(loop, caller),
            ListenerRole.BROKER,
            world.clock().wallMs());
    loop.execute(() -> {
      try {
        handler.handle(request, body, new Answer(answer));
      } catch (RuntimeException e) {
        answer.completeExceptionally(e);
      }
    });
    return answer;
  }

  /// A request on the node's own account.
  CompletableFuture<ApiMessage> askAsNode(ListenerName listener, ApiMessage body) {
    var caller =
        new Caller(
            ApiKeys.forId(body.apiKey()),
            KafkaPrincipal.ANONYMOUS,
            listener,
            SecurityProtocol.PLAINTEXT,
            InetAddress.getLoopbackAddress(),
            "millrace-node",
            ClientInformation.EMPTY);
    return ask(caller.node(), body);
  }

  private static short latest(ApiKeys api) {
    return api.latestVersion();
  }

  private record Answer(CompletableFuture<ApiMessage> future) implements Responder {
    @Override
    public void respond(ApiMessage response) {
      future.complete(response);
    }

    @Override
    public void fail(Throwable cause) {
      future.completeExceptionally(cause);
    }
  }

  /// No socket: there is nothing to close.
  private record Inside(EventLoop loop, Caller caller) implements ClientConnection {
    @Override
    public String id() {
      return "inside";
    }

    @Override
    public ClientIdentity identity() {
      return new ClientIdentity(
          caller.principal(), caller.listener(), caller.protocol(), caller.address());
    }

    @Override
    public void close() {
      // The future tells how it ended.
    }
  }
}
