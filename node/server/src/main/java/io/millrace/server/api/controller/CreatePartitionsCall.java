package io.millrace.server.api.controller;

import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.config.builtin.Features;
import io.millrace.management.review.MetadataFacts;
import io.millrace.management.review.Reviewer;
import io.millrace.metadata.controller.Reassignments;
import io.millrace.network.request.Request;
import io.millrace.security.Authorization;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// CreatePartitions: every topic that was asked for gets a result, also where there is nothing to
/// do for it.
record CreatePartitionsCall(
    Reassignments reassignments,
    ControllerContexts contexts,
    Authorization authorization,
    Supplier<MetadataFacts> facts)
    implements ControllerCall<CreatePartitionsRequestData> {

  /// That the topics of one request may have in the end. The controller would place all of them
  /// before it refuses to create more than 10,000.
  static final int MOST_PARTITIONS = 100_000;

  private static final String TOO_MANY =
      "The topics of one request may have " + MOST_PARTITIONS + " partitions together.";

  @Override
  public CompletionStage<? extends ApiMessage> apply(
      Request request, CreatePartitionsRequestData body, boolean forwarded) {
    Set<String> once = new LinkedHashSet<>();
    Set<String> twice = new LinkedHashSet<>();
    for (CreatePartitionsTopic topic : body.topics()) {
      if (!once.add(topic.name())) {
        twice.add(topic.name());
      }
    }
    once.removeAll(twice);
    Set<String> allowed =
        authorization.filter(request.caller(), AclOperation.ALTER, ResourceType.TOPIC, once);
    List<CreatePartitionsTopicResult> refused = new ArrayList<>();
    twice.forEach(
        name -> refused.add(refusal(name, Errors.INVALID_REQUEST, "Duplicate topic name.")));
    once.stream()
        .filter(name -> !allowed.contains(name))
        .forEach(name -> refused.add(refusal(name, Errors.TOPIC_AUTHORIZATION_FAILED, null)));
    List<CreatePartitionsTopic> wanted = new ArrayList<>();
    long partitions = 0;
    MetadataFacts current = facts.get();
    for (CreatePartitionsTopic topic : body.topics()) {
      if (allowed.contains(topic.name())) {
        partitions += Math.max(0, topic.count());
        ApiError error = Reviewer.refusal(new AddPartitions(topic.name(), topic.count()), current);
        if (error.isFailure()) {
          boolean internal =
              Topic.isInternal(topic.name()) || Features.internalTopic(topic.name()).isPresent();
          refused.add(
              refusal(
                  topic.name(),
                  internal ? Errors.INVALID_PARTITIONS : error.error(),
                  error.message()));
        } else if (partitions > MOST_PARTITIONS) {
          refused.add(refusal(topic.name(), Errors.INVALID_PARTITIONS, TOO_MANY));
        } else {
          wanted.add(topic);
        }
      }
    }
    PartitionQuota quota = contexts.quota(request);
    // Brokers validate each request before they forward it, which must not count twice.
    var context =
        body.validateOnly()
            ? contexts.of(request, body.timeoutMs())
            : contexts.of(request, body.timeoutMs(), quota);
    return reassignments
        .grow(context, wanted, body.validateOnly())
        .thenApply(results -> {
          List<CreatePartitionsTopicResult> all = new ArrayList<>(refused);
          all.addAll(results);
          return new CreatePartitionsResponseData()
              .setThrottleTimeMs(quota.throttleMs())
              .setResults(all);
        });
  }

  private static CreatePartitionsTopicResult refusal(
      String name, Errors error, @Nullable String message) {
    return new CreatePartitionsTopicResult()
        .setName(name)
        .setErrorCode(error.code())
        .setErrorMessage(message);
  }
}
