package io.millrace.server.api;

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

/// Forwards CreatePartitions in three steps: the controller validates the request, [TopicGrowth]
/// prepares the groups of the valid topics, and the controller adds their partitions.
public record GrowthForwarder(Forwarder next, TopicGrowth growth) implements Forwarder {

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
    var valid = new CreatePartitionsRequestData().setTimeoutMs(body.timeoutMs());
    for (CreatePartitionsTopicResult result : validated.results()) {
      if (result.errorCode() == Errors.NONE.code()) {
        valid.topics().add(body.topics().find(result.name()).duplicate());
      } else {
        refused.add(result);
      }
    }
    if (valid.topics().isEmpty()) {
      return CompletableFuture.completedFuture(validated);
    }
    List<TopicGrowth.Target> targets =
        valid.topics().stream().map(it -> new TopicGrowth.Target(it.name(), it.count())).toList();
    return growth
        .prepare(targets, false)
        .thenComposeAsync(_ -> next.forward(request, valid), request.connection().loop())
        .thenApply(response -> {
          ((CreatePartitionsResponseData) response).results().addAll(refused);
          return response;
        });
  }
}
