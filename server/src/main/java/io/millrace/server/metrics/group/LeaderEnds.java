package io.millrace.server.metrics.group;

import io.millrace.metadata.peer.BrokerConnections;
import io.millrace.metadata.peer.PeerRequest;
import io.millrace.metadata.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Asks leaders where partitions end, or ended at some time: one request a broker. Any thread.
final class LeaderEnds {

  private static final short OLDEST_VERSION = 1;
  private static final int TIMEOUT_MS = 1_000;

  private final EventLoop loop;
  private final BrokerConnections links;

  /// @param loop that the links belong to
  LeaderEnds(EventLoop loop, BrokerConnections links) {
    this.loop = loop;
    this.links = links;
  }

  /// @param byLeader partitions by the broker that leads them
  /// @param time what ListOffsets asks of each
  /// @param then gets the ends that were told, on the links' loop
  void ask(
      Map<Integer, List<TopicPartition>> byLeader,
      ToLongFunction<TopicPartition> time,
      Consumer<Map<TopicPartition, Place>> then) {
    loop.execute(() -> {
      Map<TopicPartition, Place> ends = new LinkedHashMap<>();
      if (byLeader.isEmpty()) {
        then.accept(ends);
        return;
      }
      List<Integer> missing = new ArrayList<>(byLeader.keySet());
      byLeader.forEach((leader, partitions) ->
          ask(
              leader,
              request(partitions, time),
              ends,
              () -> {
                missing.remove(leader);
                if (missing.isEmpty()) {
                  then.accept(ends);
                }
              }));
    });
  }

  private void ask(
      int leader, ListOffsetsRequestData request, Map<TopicPartition, Place> ends, Runnable then) {
    ApiKeys api = ApiKeys.LIST_OFFSETS;
    links.send(
        leader,
        new PeerRequest(api, OLDEST_VERSION, api.latestVersion(false), _ -> request),
        TIMEOUT_MS,
        ResponseHandler.parsed(
            api,
            message -> {
              read((ListOffsetsResponseData) message, ends);
              then.run();
            },
            _ -> then.run()));
  }

  private static ListOffsetsRequestData request(
      List<TopicPartition> partitions, ToLongFunction<TopicPartition> time) {
    Map<String, ListOffsetsTopic> topics = new TreeMap<>();
    for (TopicPartition partition : partitions) {
      topics
          .computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
          .partitions()
          .add(
              new ListOffsetsPartition()
                  .setPartitionIndex(partition.partition())
                  .setTimestamp(time.applyAsLong(partition)));
    }
    return new ListOffsetsRequestData()
        .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
        .setTopics(List.copyOf(topics.values()));
  }

  private static void read(ListOffsetsResponseData answer, Map<TopicPartition, Place> ends) {
    answer
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(partition -> {
                  if (partition.errorCode() == Errors.NONE.code()) {
                    ends.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        new Place(partition.offset(), partition.timestamp()));
                  }
                }));
  }
}
