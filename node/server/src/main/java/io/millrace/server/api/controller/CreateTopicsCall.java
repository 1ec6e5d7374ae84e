package io.millrace.server.api.controller;

import io.millrace.metadata.broker.ProducerIds;
import io.millrace.metadata.controller.TopicOrigin;
import io.millrace.network.request.Request;
import io.millrace.security.Authorization;
import io.millrace.security.Authorization.Refusal;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.controller.LimitChecks;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.controller.RestoredTopics;
import org.jspecify.annotations.Nullable;

/// CreateTopics: drops names that come twice, that may not be created, and the metadata log's own.
record CreateTopicsCall(
    Controller controller,
    @Nullable LimitChecks limits,
    ControllerContexts contexts,
    Authorization authorization)
    implements ControllerCall<CreateTopicsRequestData> {

  /// Of all topics together.
  private static final int MOST_PARTITIONS = 10_000;

  @Override
  public CompletionStage<? extends ApiMessage> apply(
      Request request, CreateTopicsRequestData body, boolean forwarded) {
    requireFewPartitions(body);
    Set<String> once = new LinkedHashSet<>();
    Set<String> twice = new LinkedHashSet<>();
    for (CreatableTopic topic : body.topics()) {
      if (!once.add(topic.name())) {
        twice.add(topic.name());
      }
    }
    once.removeAll(twice);
    boolean metadataLog = once.remove(Topic.CLUSTER_METADATA_TOPIC_NAME);
    Set<String> allowed =
        authorization.allowsOnCluster(request.caller(), AclOperation.CREATE, Refusal.QUIET)
            ? once
            : authorization.filter(request.caller(), AclOperation.CREATE, ResourceType.TOPIC, once);
    Set<String> describable =
        authorization.filter(
            request.caller(),
            AclOperation.DESCRIBE_CONFIGS,
            ResourceType.TOPIC,
            once,
            Refusal.QUIET);

    CreateTopicsRequestData effective = body.duplicate();
    effective.topics().removeIf(topic -> !allowed.contains(topic.name()));
    PartitionQuota quota = contexts.quota(request);
    return create(
            request,
            contexts.of(request, body.timeoutMs(), quota),
            effective,
            describable,
            forwarded)
        .thenApply(response -> {
          twice.forEach(
              name -> refuse(response, name, Errors.INVALID_REQUEST, "Duplicate topic name."));
          if (metadataLog) {
            refuse(
                response,
                Topic.CLUSTER_METADATA_TOPIC_NAME,
                Errors.INVALID_REQUEST,
                "Creation of internal topic "
                    + Topic.CLUSTER_METADATA_TOPIC_NAME
                    + " is prohibited.");
          }
          once.stream()
              .filter(name -> !allowed.contains(name))
              .forEach(name ->
                  refuse(
                      response, name, Errors.TOPIC_AUTHORIZATION_FAILED, "Authorization failed."));
          return response.setThrottleTimeMs(quota.throttleMs());
        });
  }

  /// A topic with a [TopicOrigin] comes alone. It moves the producer ids of the whole cluster.
  private CompletionStage<CreateTopicsResponseData> create(
      Request request,
      ControllerRequestContext context,
      CreateTopicsRequestData body,
      Set<String> describable,
      boolean forwarded) {
    if (body.topics().size() == 1 && controller instanceof QuorumController quorum) {
      var settings = body.topics().iterator().next().configs();
      var setting = settings.find(TopicOrigin.KEY);
      if (setting != null) {
        authorization.requireOnCluster(request.caller(), AclOperation.ALTER);
        String topic = body.topics().iterator().next().name();
        if (!Stream.of(AclOperation.READ, AclOperation.WRITE)
            .allMatch(
                it -> authorization.allows(request.caller(), it, ResourceType.TOPIC, topic))) {
          throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
              "Restoring a topic requires READ and WRITE on it.");
        }
        TopicOrigin origin = TopicOrigin.parse(String.valueOf(setting.value()));
        settings.remove(setting);
        return RestoredTopics.create(
            quorum,
            context,
            body,
            origin.topicId(),
            origin.leaderEpoch(),
            ProducerIds.nextEra(origin.highestProducerId()));
      }
    }
    return limits != null && ControllerCall.isFromClient(request, forwarded, authorization)
        ? limits.createTopics(context, body, describable, forwarded)
        : controller.createTopics(context, body, describable, forwarded);
  }

  /// Kafka's controller has the same bound, but adds the partitions up in 32 bits: two topics of
  /// two billion each would pass.
  private static void requireFewPartitions(CreateTopicsRequestData body) {
    long partitions = 0;
    for (CreatableTopic topic : body.topics()) {
      partitions += Math.max(topic.numPartitions(), topic.assignments().size());
    }
    if (partitions > MOST_PARTITIONS) {
      throw new PolicyViolationException(
          "Excessively large number of partitions per request: at most "
              + MOST_PARTITIONS
              + " can be created at a time.");
    }
  }

  private static void refuse(
      CreateTopicsResponseData response, String name, Errors error, String message) {
    response
        .topics()
        .mustAdd(
            new CreatableTopicResult()
                .setName(name)
                .setErrorCode(error.code())
                .setErrorMessage(message));
  }
}
