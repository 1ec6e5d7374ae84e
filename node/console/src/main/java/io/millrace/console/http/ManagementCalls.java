package io.millrace.console.http;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.console.access.NodeRights;
import io.millrace.console.call.RefusalLog;
import io.millrace.console.call.Visitor;
import io.millrace.console.report.Reports;
import io.millrace.network.http.Head;
import io.millrace.spi.management.OperationDispatcher;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Maps HTTP requests to management operations: GET reads or plans, POST applies a change. The
/// dispatcher checks ACLs; only the restrictions of this listener are checked here.
///
/// @param masked whether `console.masks` has rules, which operations do not apply
public record ManagementCalls(OperationDispatcher dispatcher, boolean masked, RefusalLog refusals) {

  /// Blocks, and returns the response as JSON.
  String call(Visitor visitor, Head head, String body) throws CallFailure, InterruptedException {
    try {
      Operation<?, ?> operation = dispatcher.registry().operation(head.path());
      String restriction = restriction(visitor, operation, head);
      if (restriction != null) {
        refusals.refused(visitor.principal(), visitor.address(), head.path(), null, restriction);
        throw new CallFailure(403, restriction);
      }
      return Reports.await(
          head.reads() ? read(visitor, operation, head) : apply(visitor, operation, head, body));
    } catch (ApiException e) {
      throw new CallFailure(status(e), String.valueOf(e.getMessage()));
    }
  }

  private @Nullable String restriction(Visitor visitor, Operation<?, ?> operation, Head head) {
    if (masked && operation.equals(TrashOperations.RESTORE) && !head.reads()) {
      return "This operation can rename a topic, and console.masks is set";
    }
    return switch (operation.kind()) {
      case READ -> null;
      case READ_RECORDS ->
          masked ? "This operation returns record keys, and console.masks is set" : null;
      case CHANGE -> visitor.readOnly() && !head.reads() ? "This console is read-only" : null;
      case INTERNAL -> "This operation is only for brokers";
    };
  }

  private Future<String> read(Visitor visitor, Operation<?, ?> operation, Head head)
      throws CallFailure {
    // The decoder drops parameters beyond its limit, which would shorten a list silently.
    if (head.query().values().stream().mapToInt(List::size).sum() >= Head.MOST_PARAMETERS) {
      throw CallFailure.badRequest(
          "A query must have fewer than " + Head.MOST_PARAMETERS + " parameters");
    }
    Map<String, Object> parameters = new LinkedHashMap<>();
    head.query()
        .forEach((name, values) ->
            parameters.put(name, values.size() == 1 ? values.getFirst() : values));
    return dispatcher.readJson(
        NodeRights.caller(visitor, ApiKeys.DESCRIBE_CONFIGS), operation, ApiJson.write(parameters));
  }

  private Future<String> apply(Visitor visitor, Operation<?, ?> operation, Head head, String body)
      throws CallFailure {
    if (operation.kind() != Operation.Kind.CHANGE) {
      throw new CallFailure(405, "This operation is called with GET");
    }
    String id = head.parameter(KafkaTransport.CHANGE_ID);
    // Ignoring a parameter such as dry_run would apply a change that was not meant to be applied.
    if (id == null || head.query().size() > 1) {
      throw CallFailure.badRequest(
          "A POST takes exactly one query parameter, id. Use GET to see the plan");
    }
    return dispatcher.applyJson(
        NodeRights.caller(visitor, ApiKeys.INCREMENTAL_ALTER_CONFIGS), operation, id, body);
  }

  private static int status(ApiException error) {
    return switch (error) {
      case AuthorizationException _ -> 403;
      case ResourceNotFoundException _,
          UnknownTopicOrPartitionException _,
          GroupIdNotFoundException _ ->
          404;
      case DuplicateResourceException _ -> 409;
      case ThrottlingQuotaExceededException _ -> 429;
      case UnknownServerException _ -> 500;
      case TimeoutException _ -> 504;
      case RetriableException _ -> 503;
      default -> 400;
    };
  }
}
