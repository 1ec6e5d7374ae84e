package io.millrace.console.access;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Visitor;
import io.millrace.security.Caller;
import io.millrace.server.NodeView;
import io.millrace.spi.management.KafkaResponses;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// Changes by the node's own APIs, asked for in the name of a visitor: the visitor's rights decide,
/// and the audit log names who it was.
public record UserRequests(NodeView node) {

  private static final int TIMEOUT_S = 25;

  /// @throws CallFailure with the first error in the response
  public void send(Visitor visitor, ApiMessage request) throws CallFailure, InterruptedException {
    Caller caller = NodeRights.caller(visitor, ApiKeys.forId(request.apiKey()));
    await(node.ask(caller, request).thenApply(KafkaResponses::requireSuccess), false);
  }

  /// Waits for a change, and translates its error.
  ///
  /// @param sentAsNode whether it goes to a broker, instead of the controller
  public static void await(Future<?> change, boolean sentAsNode)
      throws CallFailure, InterruptedException {
    try {
      change.get(TIMEOUT_S, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      ApiError error = ApiError.fromThrowable(e);
      String message = e.getCause() instanceof ApiException cause ? cause.getMessage() : null;
      throw failure(
          error.error(), message == null ? error.messageWithFallback() : message, sentAsNode);
    } catch (TimeoutException _) {
      throw new CallFailure(504, "The request timed out. The change may still take effect");
    }
  }

  private static CallFailure failure(Errors error, String message, boolean sentAsNode) {
    return switch (error) {
      case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED ->
          new CallFailure(403, message);
      case UNKNOWN_TOPIC_OR_PARTITION -> CallFailure.notFound("This topic");
      case REQUEST_TIMED_OUT, NETWORK_EXCEPTION -> new CallFailure(sentAsNode ? 504 : 409, message);
      default -> new CallFailure(409, message);
    };
  }
}
