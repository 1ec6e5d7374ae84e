package io.millrace.server.api;

import io.millrace.config.ConfigView;
import io.millrace.network.request.Request;
import io.millrace.security.Authorization;
import io.millrace.security.Authorization.Refusal;
import io.millrace.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Refuses topics and partitions that this broker has no heap for, before the controller hears of
/// them. Where the controller places the replicas, this broker reckons with its even share of them.
///
/// Internal topics are always let through: without them no group and no transaction works. So is
/// what the client has no right to: the controller refuses it, and the client does not learn from
/// another refusal that a topic exists.
public final class ReplicaAdmission implements Forwarder {

  /// A replica takes half of this. The rest is for requests and for the collector.
  static final int REPLICA_BYTES = 12 * 1024;

  private final Forwarder next;
  private final int brokerId;
  private final ClusterView cluster;
  private final Authorization authorization;
  private final ConfigView configs;
  private final IntSupplier hosted;
  private final long heapBytes;

  /// Replicas of requests that are not answered yet.
  private final AtomicLong underWay = new AtomicLong();

  /// @param hosted replicas that this broker has now
  public ReplicaAdmission(
      Forwarder next,
      int brokerId,
      ClusterView cluster,
      Authorization authorization,
      ConfigView configs,
      IntSupplier hosted,
      long heapBytes) {
    this.next = next;
    this.brokerId = brokerId;
    this.cluster = cluster;
    this.authorization = authorization;
    this.configs = configs;
    this.hosted = hosted;
    this.heapBytes = heapBytes;
  }

  @Override
  public CompletionStage<ApiMessage> forward(Request request, ApiMessage body) {
    return switch (body) {
      case CreateTopicsRequestData topics -> createTopics(request, topics);
      case CreatePartitionsRequestData topics -> createPartitions(request, topics);
      default -> next.forward(request, body);
    };
  }

  private CompletionStage<ApiMessage> createTopics(Request request, CreateTopicsRequestData body) {
    List<CreatableTopicResult> refused = new ArrayList<>();
    CreateTopicsRequestData admitted = body.duplicate();
    Round round = new Round();
    admitted
        .topics()
        .removeIf(topic -> {
          String refusal = round.admit(topic.name(), replicasOf(topic));
          if (refusal == null || !mayCreate(request.caller(), topic.name())) {
            return false;
          }
          refused.add(
              new CreatableTopicResult()
                  .setName(topic.name())
                  .setErrorCode(Errors.POLICY_VIOLATION.code())
                  .setErrorMessage(refusal));
          return true;
        });
    if (refused.isEmpty()) {
      return round.forward(request, body);
    }
    if (admitted.topics().isEmpty()) {
      CreateTopicsResponseData answer = new CreateTopicsResponseData();
      answer.topics().addAll(refused);
      return CompletableFuture.completedStage(answer);
    }
    return round
        .forward(request, admitted)
        .thenApply(answer -> {
          ((CreateTopicsResponseData) answer).topics().addAll(refused);
          return answer;
        });
  }

  private CompletionStage<ApiMessage> createPartitions(
      Request request, CreatePartitionsRequestData body) {
    List<CreatePartitionsTopicResult> refused = new ArrayList<>();
    CreatePartitionsRequestData admitted = body.duplicate();
    Round round = new Round();
    admitted
        .topics()
        .removeIf(topic -> {
          String refusal = round.admit(topic.name(), replicasOf(topic));
          if (refusal == null || !mayGrow(request.caller(), topic.name())) {
            return false;
          }
          refused.add(
              new CreatePartitionsTopicResult()
                  .setName(topic.name())
                  .setErrorCode(Errors.POLICY_VIOLATION.code())
                  .setErrorMessage(refusal));
          return true;
        });
    if (refused.isEmpty()) {
      return round.forward(request, body);
    }
    if (admitted.topics().isEmpty()) {
      return CompletableFuture.completedStage(
          new CreatePartitionsResponseData().setResults(refused));
    }
    return round
        .forward(request, admitted)
        .thenApply(answer -> {
          ((CreatePartitionsResponseData) answer).results().addAll(refused);
          return answer;
        });
  }

  private boolean mayCreate(Caller caller, String topic) {
    return authorization.allowsOnCluster(caller, AclOperation.CREATE, Refusal.QUIET)
        || authorization.allows(
            caller, AclOperation.CREATE, ResourceType.TOPIC, topic, Refusal.QUIET);
  }

  private boolean mayGrow(Caller caller, String topic) {
    return authorization.allows(
        caller, AclOperation.ALTER, ResourceType.TOPIC, topic, Refusal.QUIET);
  }

  /// One request: what it was let in with, until it is answered.
  private final class Round {
    private long admitted;

    /// @return why not; null when the topic is let in
    @Nullable String admit(String topic, long replicas) {
      long before = underWay.getAndAdd(replicas);
      admitted += replicas;
      long then = hosted.getAsInt() + before + replicas;
      long most = heapBytes / REPLICA_BYTES;
      if (then <= most || replicas == 0 || Topic.isInternal(topic)) {
        return null;
      }
      underWay.addAndGet(-replicas);
      admitted -= replicas;
      return String.format(
          "Broker %d would have %d replicas but its limit is %d, because its heap has %d"
              + " MB. Raise that limit (-Xmx in MILLRACE_OPTS), or delete topics.",
          brokerId, then, most, heapBytes >> 20);
    }

    CompletionStage<ApiMessage> forward(Request request, ApiMessage body) {
      return next.forward(request, body).whenComplete((_, _) -> underWay.addAndGet(-admitted));
    }
  }

  private long replicasOf(CreatableTopic topic) {
    if (!topic.assignments().isEmpty()) {
      return topic.assignments().stream()
          .filter(partition -> partition.brokerIds().contains(brokerId))
          .count();
    }
    int partitions = orDefault(topic.numPartitions(), "num.partitions");
    return share(partitions, orDefault(topic.replicationFactor(), "default.replication.factor"));
  }

  private int orDefault(int value, String key) {
    return value == -1 ? configs.current().values().getInt(key) : value;
  }

  private long replicasOf(CreatePartitionsTopic topic) {
    TopicImage now = cluster.image().topics().getTopic(topic.name());
    if (now == null) {
      return 0;
    }
    if (topic.assignments() != null) {
      return topic.assignments().stream()
          .filter(partition -> partition.brokerIds().contains(brokerId))
          .count();
    }
    int factor =
        now.partitions().values().stream()
            .mapToInt(partition -> partition.replicas.length)
            .findFirst()
            .orElse(1);
    return share(topic.count() - now.partitions().size(), factor);
  }

  /// What this broker gets of partitions that are spread evenly.
  private long share(long partitions, int replicationFactor) {
    if (partitions <= 0 || replicationFactor <= 0) {
      // The controller says what is wrong with it.
      return 0;
    }
    MetadataImage image = cluster.image();
    long brokers =
        Math.max(1, image.cluster().brokers().values().stream().filter(b -> !b.fenced()).count());
    return Math.min(partitions, (partitions * replicationFactor + brokers - 1) / brokers);
  }
}
