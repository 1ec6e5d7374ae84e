package io.millrace.management;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.management.hot.HotPartitions;
import io.millrace.management.hot.TopicTraffic;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/// Serves `topic-traffic` and `hot-topics`. Keys are record data, so both require READ on the
/// topic.
public record HotKeyOperations(
    HotPartitions hot, BrokerFanOut brokers, Supplier<MetadataImage> image) {

  static final Operation<TopicRequest, Traffic> TOPIC =
      new Operation<>(
          "topic-traffic",
          1,
          Operation.Kind.READ_RECORDS,
          "Recent bytes per partition of a topic, and its hot keys.",
          TopicRequest.class,
          new TypeReference<>() {},
          new Operation.Permission<>(AclOperation.READ, ResourceType.TOPIC, TopicRequest::topic));

  static final Operation<NoParameters, Traffic> HOT =
      new Operation<>(
          "hot-topics",
          1,
          Operation.Kind.READ_RECORDS,
          "Up to 20 topics with a hot partition, if the caller may read them.",
          NoParameters.class,
          new TypeReference<>() {},
          null);

  static final Operation<LocalRequest, TopicTraffic> TOPIC_LOCAL =
      Operation.internal("topic-traffic/local", LocalRequest.class, new TypeReference<>() {});

  static final Operation<NoParameters, ClusterReport<Set<String>>> HOT_LOCAL =
      Operation.internal("hot-topics/local", NoParameters.class, new TypeReference<>() {});

  record TopicRequest(String topic) {}

  record LocalRequest(String topic, long evenBytes) {}

  /// @param unavailable why a broker's partitions are missing, by broker id
  record Traffic(List<TopicTraffic> topics, SortedMap<Integer, String> unavailable) {}

  public void register(OperationRegistry registry) {
    registry.read(TOPIC, (_, request) -> topic(request.topic()));
    registry.read(HOT, this::hotTopics);
    registry.read(
        TOPIC_LOCAL,
        (_, request) ->
            HotKeyOperations.<TopicTraffic>future(
                done -> hot.askHere(request.topic, request.evenBytes, done)));
    registry.read(HOT_LOCAL, (_, _) -> future(hot::askHotHere).thenApply(brokers::ownReport));
  }

  private CompletionStage<Traffic> topic(String name) {
    TopicImage topic = image.get().topics().getTopic(name);
    if (topic == null) {
      throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception();
    }
    CompletionStage<TopicTraffic> traffic = future(done -> hot.ask(name, done));
    return traffic.thenApply(found -> new Traffic(List.of(found), missingLeaders(topic, found)));
  }

  private static SortedMap<Integer, String> missingLeaders(TopicImage topic, TopicTraffic traffic) {
    Map<Integer, PartitionRegistration> missing = new TreeMap<>(topic.partitions());
    traffic.known().forEach(partition -> missing.remove(partition.partition()));
    SortedMap<Integer, String> leaders = new TreeMap<>();
    missing.forEach((index, partition) ->
        leaders.putIfAbsent(
            partition.hasLeader() ? partition.leader : partition.preferredReplica(),
            "no report for partition " + index));
    return leaders;
  }

  private CompletionStage<Traffic> hotTopics(OperationContext context, NoParameters request) {
    return brokers
        .collect(HOT_LOCAL, request, _ -> future(hot::askHotHere))
        .thenCompose(names -> {
          Set<String> readable = new TreeSet<>();
          names.brokers().values().forEach(readable::addAll);
          readable.removeIf(name -> !context.may(AclOperation.READ, ResourceType.TOPIC, name));
          CompletionStage<List<TopicTraffic>> traffic = future(done -> hot.askHot(readable, done));
          return traffic.thenApply(found -> new Traffic(found, names.unavailable()));
        });
  }

  private static <T> CompletionStage<T> future(Consumer<Consumer<T>> callbackApi) {
    CompletableFuture<T> result = new CompletableFuture<>();
    callbackApi.accept(result::complete);
    return result;
  }
}
