package io.millrace.console.access;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Visitor;
import io.millrace.server.NodeView;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Changes by the node's own APIs, asked for in the name of a visitor: the visitor's rights decide,
/// and the audit log names who it was.
public final class UserRequests {

  private static final int TIMEOUT_S = 25;

  private final NodeView node;

  public UserRequests(NodeView node) {
    this.node = node;
  }

  /// @throws CallFailure saying why the first topic is not created
  public void create(Visitor visitor, CreateTopicsRequestData request)
      throws CallFailure, InterruptedException {
    ApiMessage answer = ask(visitor, ApiKeys.CREATE_TOPICS, request);
    for (var topic : ((CreateTopicsResponseData) answer).topics()) {
      require(topic.errorCode(), topic.errorMessage());
    }
  }

  /// @throws CallFailure saying why the first topic is not deleted
  public void delete(Visitor visitor, DeleteTopicsRequestData request)
      throws CallFailure, InterruptedException {
    ApiMessage answer = ask(visitor, ApiKeys.DELETE_TOPICS, request);
    for (var topic : ((DeleteTopicsResponseData) answer).responses()) {
      require(topic.errorCode(), topic.errorMessage());
    }
  }

  /// @throws CallFailure saying why the first resource is not changed
  public void alter(Visitor visitor, IncrementalAlterConfigsRequestData request)
      throws CallFailure, InterruptedException {
    ApiMessage answer = ask(visitor, ApiKeys.INCREMENTAL_ALTER_CONFIGS, request);
    for (var resource : ((IncrementalAlterConfigsResponseData) answer).responses()) {
      require(resource.errorCode(), resource.errorMessage());
    }
  }

  private ApiMessage ask(Visitor visitor, ApiKeys api, ApiMessage request)
      throws CallFailure, InterruptedException {
    try {
      return node.ask(NodeRights.caller(visitor.principal(), visitor.address(), api), request)
          .get(TIMEOUT_S, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Errors error = Errors.forException(e.getCause());
      throw failure(error, error.message());
    } catch (TimeoutException _) {
      throw new CallFailure(504, "No controller answers: nothing can be changed now");
    }
  }

  private static void require(short code, @Nullable String message) throws CallFailure {
    Errors error = Errors.forCode(code);
    if (error != Errors.NONE) {
      throw failure(error, message == null ? error.message() : message);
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
