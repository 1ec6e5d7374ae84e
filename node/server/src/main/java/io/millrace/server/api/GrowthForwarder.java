package io.millrace.server.api;

import io.millrace.admin.change.ClientConsent;
import io.millrace.admin.plan.Risk;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.spi.TopicGrowth;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// Forwards CreatePartitions in three steps: the controller validates the request, [TopicGrowth]
/// prepares the groups of the valid topics, and the controller adds their partitions.
public record GrowthForwarder(Forwarder next, TopicGrowth growth) implements Forwarder {
  private static final int MIN_WAIT_MS = 1_000;
  private static final int MAX_WAIT_MS = 20_000;

  @Override
  public CompletionStage<ApiMessage> forward(Request request, ApiMessage body) {
    if (!(body instanceof CreatePartitionsRequestData data)
        || data.validateOnly()
        || !growth.checkEnabled()) {
      return next.forward(request, body);
    }
    return next.forward(request, data.duplicate().setValidateOnly(true))
        .thenCompose(validated -> grow(request, data, (CreatePartitionsResponseData) validated));
  }

  private CompletionStage<ApiMessage> grow(
      Request request, CreatePartitionsRequestData body, CreatePartitionsResponseData validated) {
    List<CreatePartitionsTopicResult> refused = new ArrayList<>();
    List<CreatePartitionsTopicResult> accepted = new ArrayList<>();
    var valid = new CreatePartitionsRequestData().setTimeoutMs(body.timeoutMs());
    for (CreatePartitionsTopicResult result : validated.results()) {
      if (result.errorCode() == Errors.NONE.code()) {
        accepted.add(result);
        valid.topics().add(body.topics().find(result.name()).duplicate());
      } else {
        refused.add(result);
      }
    }
    if (accepted.isEmpty()) {
      return CompletableFuture.completedFuture(validated);
    }
    return prepare(request, valid)
        .thenComposeAsync(
            error -> {
              if (error.isFailure()) {
                accepted.forEach(
                    it -> it.setErrorCode(error.error().code()).setErrorMessage(error.message()));
                return CompletableFuture.completedFuture(validated);
              }
              return next.forward(request, valid)
                  .thenApply(response -> {
                    ((CreatePartitionsResponseData) response).results().addAll(refused);
                    return response;
                  });
            },
            request.connection().loop());
  }

  /// Waits for half of the request's timeout, so that the client still receives the response.
  private CompletableFuture<ApiError> prepare(Request request, CreatePartitionsRequestData body) {
    String risk = Risk.Kind.SKIPS_RECORDS.toString();
    return growth
        .prepare(
            body.topics().stream()
                .map(it -> new TopicGrowth.Target(it.name(), it.count()))
                .toList(),
            false,
            Math.clamp(body.timeoutMs() / 2, MIN_WAIT_MS, MAX_WAIT_MS))
        .handle((_, failure) ->
            failure == null
                    || ClientConsent.accepted(String.valueOf(request.clientId())).contains(risk)
                ? ApiError.NONE
                : new ApiError(
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    "%s Try again, or proceed with --accept %s or the client property client.id=%s"
                        .formatted(
                            ErrorResponses.unwrap(failure).getMessage(),
                            risk,
                            ClientConsent.accepting("", List.of(risk)))));
  }
}
