package io.millrace.console.access;

import io.millrace.admin.change.ClientConsent;
import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Visitor;
import io.millrace.security.Caller;
import io.millrace.server.NodeView;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// Changes by the node's own APIs, asked for in the name of a visitor: the visitor's rights decide,
/// and the audit log names who it was.
public final class UserRequests {

  private static final int TIMEOUT_S = 25;

  private final NodeView node;

  public UserRequests(NodeView node) {
    this.node = node;
  }

  /// @throws CallFailure with the first error in the response
  public void send(Visitor visitor, ApiMessage request) throws CallFailure, InterruptedException {
    send(visitor, List.of(), request);
  }

  /// @param accept the risks that the user has accepted
  public void send(Visitor visitor, List<String> accept, ApiMessage request)
      throws CallFailure, InterruptedException {
    Caller caller =
        NodeRights.caller(visitor.principal(), visitor.address(), ApiKeys.forId(request.apiKey()))
            .withClientId(ClientConsent.accepting(NodeRights.CLIENT, accept));
    for (ApiError result : results(ask(caller, request)).toList()) {
      if (result.isFailure()) {
        throw failure(result.error(), result.messageWithFallback());
      }
    }
  }

  private static Stream<ApiError> results(ApiMessage response) {
    return switch (response) {
      case CreateTopicsResponseData r ->
          r.topics().stream().map(it -> new ApiError(it.errorCode(), it.errorMessage()));
      case DeleteTopicsResponseData r ->
          r.responses().stream().map(it -> new ApiError(it.errorCode(), it.errorMessage()));
      case IncrementalAlterConfigsResponseData r ->
          r.responses().stream().map(it -> new ApiError(it.errorCode(), it.errorMessage()));
      case CreateAclsResponseData r ->
          r.results().stream().map(it -> new ApiError(it.errorCode(), it.errorMessage()));
      case DeleteAclsResponseData r ->
          r.filterResults().stream().map(it -> new ApiError(it.errorCode(), it.errorMessage()));
      case AlterUserScramCredentialsResponseData r ->
          r.results().stream().map(it -> new ApiError(it.errorCode(), it.errorMessage()));
      case AlterClientQuotasResponseData r ->
          r.entries().stream().map(it -> new ApiError(it.errorCode(), it.errorMessage()));
      default -> throw new IllegalArgumentException("unsupported response " + response.getClass());
    };
  }

  private ApiMessage ask(Caller caller, ApiMessage request)
      throws CallFailure, InterruptedException {
    try {
      return node.ask(caller, request).get(TIMEOUT_S, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      ApiError error = ApiError.fromThrowable(e);
      throw failure(error.error(), error.messageWithFallback());
    } catch (TimeoutException _) {
      throw new CallFailure(504, "The request timed out. The change may still take effect");
    }
  }

  private static CallFailure failure(Errors error, String message) {
    return switch (error) {
      case TOPIC_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED ->
          new CallFailure(403, message);
      case UNKNOWN_TOPIC_OR_PARTITION -> CallFailure.notFound("This topic");
      default -> new CallFailure(409, message);
    };
  }
}
