package io.millrace.server.api.config;

import io.millrace.network.limits.AnswerMeter;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import io.millrace.security.Authorization.Refusal;
import io.millrace.server.api.ClusterView;
import io.millrace.server.hot.HotPartitions;
import io.millrace.server.hot.TopicTraffic;
import io.millrace.server.hot.TrafficQuestion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// DescribeConfigs for [TrafficQuestion]s: how much each partition of a topic gets, and its hottest
/// keys. Other resources go to the handler of settings.
///
/// Keys are parts of records. So who asks for a topic needs the right to read it.
public final class TrafficHandler implements ApiHandler<ApiMessage> {

  private final ApiHandler<ApiMessage> settings;
  private final HotPartitions traffic;
  private final ClusterView cluster;
  private final Authorization authorization;

  public TrafficHandler(
      ApiHandler<ApiMessage> settings,
      HotPartitions traffic,
      ClusterView cluster,
      Authorization authorization) {
    this.settings = settings;
    this.traffic = traffic;
    this.cluster = cluster;
    this.authorization = authorization;
  }

  @Override
  public AbstractRequest decode(ApiKeys api, short version, ByteBuffer body) {
    return settings.decode(api, version, body);
  }

  @Override
  public @Nullable Executor largeRequests() {
    return settings.largeRequests();
  }

  @Override
  public void handle(Request request, ApiMessage body, Responder out) {
    DescribeConfigsRequestData asked = (DescribeConfigsRequestData) body;
    Map<String, TrafficQuestion> questions = new LinkedHashMap<>();
    List<DescribeConfigsResource> others = new ArrayList<>();
    for (DescribeConfigsResource resource : asked.resources()) {
      TrafficQuestion question =
          resource.resourceType() == ConfigResource.Type.TOPIC.id()
              ? TrafficQuestion.of(resource.resourceName())
              : null;
      if (question == null) {
        others.add(resource);
      } else {
        questions.put(resource.resourceName(), question);
      }
    }
    if (questions.isEmpty()) {
      settings.handle(request, body, out);
      return;
    }
    Answer answer = new Answer(request, out, questions.size() + (others.isEmpty() ? 0 : 1));
    if (!others.isEmpty()) {
      settings.handle(request, asked.duplicate().setResources(others), answer);
    }
    questions.forEach((name, question) -> answer(request, name, question, answer::add));
  }

  private void answer(
      Request request, String name, TrafficQuestion question, Consumer<DescribeConfigsResult> out) {
    switch (question) {
      case TrafficQuestion.OfTopic(String topic) -> {
        if (!mayRead(request, topic, Refusal.LOGGED)) {
          out.accept(refused(name, Errors.TOPIC_AUTHORIZATION_FAILED));
        } else if (!cluster.cache().contains(topic)) {
          out.accept(refused(name, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        } else {
          traffic.ask(topic, found -> out.accept(told(name, List.of(found))));
        }
      }
      case TrafficQuestion.AllHot() ->
          traffic.askHot(found ->
              out.accept(
                  told(
                      name,
                      found.stream()
                          .filter(topic -> mayRead(request, topic.topic(), Refusal.QUIET))
                          .toList())));
      case TrafficQuestion.OfTopicHere(String topic, long even) -> {
        if (isBroker(request)) {
          traffic.askHere(topic, even, found -> out.accept(told(name, List.of(found))));
        } else {
          out.accept(refused(name, Errors.CLUSTER_AUTHORIZATION_FAILED));
        }
      }
      case TrafficQuestion.HotHere() -> {
        if (isBroker(request)) {
          traffic.askHotHere(topics ->
              out.accept(
                  told(
                      name,
                      topics.stream()
                          .map(topic -> new TopicTraffic(topic, 0, List.of()))
                          .toList())));
        } else {
          out.accept(refused(name, Errors.CLUSTER_AUTHORIZATION_FAILED));
        }
      }
    }
  }

  private boolean mayRead(Request request, String topic, Refusal refusal) {
    return authorization.allows(
        request.caller(), AclOperation.READ, ResourceType.TOPIC, topic, refusal);
  }

  private boolean isBroker(Request request) {
    return authorization.allowsOnCluster(request.caller(), AclOperation.CLUSTER_ACTION);
  }

  private static DescribeConfigsResult refused(String name, Errors why) {
    return result(name)
        .setErrorCode(why.code())
        .setErrorMessage(why.message())
        .setConfigs(List.of());
  }

  private static DescribeConfigsResult told(String name, List<TopicTraffic> topics) {
    Map<String, String> entries = new LinkedHashMap<>();
    topics.forEach(topic -> topic.addTo(entries));
    List<DescribeConfigsResourceResult> configs = new ArrayList<>();
    entries.forEach((key, value) ->
        configs.add(
            new DescribeConfigsResourceResult()
                .setName(key)
                .setValue(value)
                .setReadOnly(true)
                .setConfigSource(ConfigSource.UNKNOWN.id())
                .setConfigType(ConfigType.LONG.id())));
    return result(name).setConfigs(configs);
  }

  private static DescribeConfigsResult result(String name) {
    return new DescribeConfigsResult()
        .setResourceName(name)
        .setResourceType(ConfigResource.Type.TOPIC.id());
  }

  /// Collects the results of all resources of a request, from any thread.
  private static final class Answer implements Responder {
    private final Responder out;
    private final AnswerMeter meter;
    private final List<DescribeConfigsResult> results = new ArrayList<>();
    private int open;

    Answer(Request request, Responder out, int open) {
      this.out = out;
      this.meter = new AnswerMeter(request.version());
      this.open = open;
    }

    @Override
    public void respond(ApiMessage response) {
      addResults(((DescribeConfigsResponseData) response).results());
    }

    void add(DescribeConfigsResult result) {
      addResults(List.of(result));
    }

    private void addResults(List<DescribeConfigsResult> more) {
      synchronized (this) {
        if (open <= 0) {
          return;
        }
        try {
          more.forEach(meter::add);
        } catch (RuntimeException e) {
          open = 0;
          out.fail(e);
          return;
        }
        results.addAll(more);
        if (--open > 0) {
          return;
        }
      }
      out.respond(new DescribeConfigsResponseData().setResults(results));
    }

    @Override
    public void fail(Throwable cause) {
      synchronized (this) {
        if (open <= 0) {
          return;
        }
        open = 0;
      }
      out.fail(cause);
    }
  }
}
