package io.millrace.server.api;

import io.millrace.config.ConfigView;
import io.millrace.network.limits.KeyCollisions;
import io.millrace.network.request.ClientConnection;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has topics made that a client named and that do not exist: by Metadata where
/// `auto.create.topics.enable` is set, and the coordinators' internal topics.
///
/// Nobody waits for them: clients are told UNKNOWN_TOPIC_OR_PARTITION (or that the coordinator is
/// not available) and ask again, by when the topic is there. What is under way is asked for once;
/// that set is a monitor, shared by all loops.
public final class TopicCreation {

  private static final Logger LOG = LoggerFactory.getLogger(TopicCreation.class);

  /// Clients ask again for those that are not there yet, and the rest is made then.
  private static final int MOST_AT_ONCE = 1_000;

  private final Forwarder forwarder;
  private final ClusterView cluster;
  private final ConfigView configs;
  private final Set<String> underWay = new HashSet<>();

  public TopicCreation(Forwarder forwarder, ClusterView cluster, ConfigView configs) {
    this.forwarder = forwarder;
    this.cluster = cluster;
    this.configs = configs;
  }

  /// Asks for `names` as the node's configuration would have them.
  ///
  /// @param cause the request that named them; its principal needs to be allowed to create them
  /// @return what to say of each name now
  public Map<String, Errors> create(Request cause, Collection<String> names) {
    Map<String, Errors> answers = new LinkedHashMap<>();
    CreatableTopicCollection wanted = new CreatableTopicCollection();
    boolean possible = !KeyCollisions.among(names);
    for (String name : names) {
      try {
        Topic.validate(name);
      } catch (InvalidTopicException e) {
        answers.put(name, Errors.INVALID_TOPIC_EXCEPTION);
        continue;
      }
      answers.put(name, Errors.UNKNOWN_TOPIC_OR_PARTITION);
      if (possible && wanted.size() < MOST_AT_ONCE && begin(name)) {
        int brokers = cluster.image().cluster().brokers().size();
        wanted.mustAdd(InternalTopics.creatable(name, configs.current(), brokers));
      }
    }
    if (!wanted.isEmpty()) {
      send(cause, wanted);
    }
    return answers;
  }

  /// The same for one internal topic. The node asks for it on its own account: clients need no
  /// right to create what every group and transaction lives in.
  public void createInternal(Request cause, String name) {
    Request own =
        Request.of(
            cause.caller().node(),
            cause.header(),
            cause.connection(),
            cause.listener(),
            cause.receivedMs());
    create(own, List.of(name));
  }

  /// [#createInternal] for wire handlers, which have no [Request]. On the connection's loop.
  public void createIfMissing(ClientConnection connection, String name, long nowMs) {
    if (cluster.image().topics().getTopic(name) == null) {
      ApiKeys api = ApiKeys.CREATE_TOPICS;
      var header = new RequestHeader(api, api.latestVersion(), "", 0);
      createInternal(
          Request.of(
              connection.identity().caller(api, "", null),
              header,
              connection,
              Request.ListenerRole.BROKER,
              nowMs),
          name);
    }
  }

  private void send(Request cause, CreatableTopicCollection wanted) {
    Set<String> names = new HashSet<>();
    for (CreatableTopic topic : wanted) {
      names.add(topic.name());
    }
    int timeoutMs = configs.current().values().requestTimeoutMs();
    CreateTopicsRequestData body =
        new CreateTopicsRequestData().setTopics(wanted).setTimeoutMs(timeoutMs);
    LOG.info("Creating topics on first use: {}", names);
    forwarder
        .forward(asCreateTopics(cause), body)
        .whenComplete((response, failure) -> {
          end(names);
          if (failure != null) {
            LOG.warn("Topics {} not created", names, ErrorResponses.unwrap(failure));
          } else if (response instanceof CreateTopicsResponseData results) {
            results.topics().forEach(TopicCreation::report);
          }
        });
  }

  private static void report(CreateTopicsResponseData.CreatableTopicResult result) {
    Errors error = Errors.forCode(result.errorCode());
    if (error == Errors.INVALID_REPLICATION_FACTOR
        && InternalTopics.NAMES.contains(result.name())) {
      LOG.warn(
          "Topic {} not created: {} Start more brokers, or lower default.replication.factor or the topic's own replication factor setting.",
          result.name(),
          result.errorMessage());
    } else if (error != Errors.NONE && error != Errors.TOPIC_ALREADY_EXISTS) {
      LOG.warn("Topic {} not created: {} {}", result.name(), error, result.errorMessage());
    }
  }

  /// The same client and principal, asking for CreateTopics.
  public static Request asCreateTopics(Request cause) {
    RequestHeader header =
        new RequestHeader(
            new RequestHeaderData()
                .setRequestApiKey(ApiKeys.CREATE_TOPICS.id)
                .setRequestApiVersion(ApiKeys.CREATE_TOPICS.latestVersion())
                .setClientId(cause.clientId())
                .setCorrelationId(cause.header().correlationId()),
            ApiKeys.CREATE_TOPICS.requestHeaderVersion(ApiKeys.CREATE_TOPICS.latestVersion()));
    return Request.of(
        cause.caller().asking(ApiKeys.CREATE_TOPICS),
        header,
        cause.connection(),
        cause.listener(),
        cause.receivedMs());
  }

  private synchronized boolean begin(String name) {
    return underWay.add(name);
  }

  private synchronized void end(Set<String> names) {
    underWay.removeAll(names);
  }
}
