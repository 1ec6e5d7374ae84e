package io.millrace.management;

import static io.millrace.management.hot.TrafficOperations.HOT;
import static io.millrace.management.hot.TrafficOperations.HOT_LOCAL;
import static io.millrace.management.hot.TrafficOperations.TOPIC;
import static io.millrace.management.hot.TrafficOperations.TOPIC_LOCAL;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.management.hot.HotPartitions;
import io.millrace.management.hot.TopicTraffic;
import io.millrace.management.hot.TrafficOperations;
import io.millrace.management.hot.TrafficOperations.Traffic;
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

/// Serves the [TrafficOperations].
public record HotKeyOperations(
    HotPartitions hot, BrokerFanOut brokers, Supplier<MetadataImage> image) {

  public void register(OperationRegistry registry) {
    registry.read(TOPIC, (_, request) -> topic(request.topic()));
    registry.read(HOT, this::hotTopics);
    registry.read(
        TOPIC_LOCAL,
        (_, request) ->
            HotKeyOperations.<TopicTraffic>future(
                done -> hot.askHere(request.topic(), request.evenBytes(), done)));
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
