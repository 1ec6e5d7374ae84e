package io.millrace.management.lag;

import io.millrace.spi.management.BrokerFanOut;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// The start offsets and lags of a share group. They are not part of the `groups` report, because
/// the coordinator must request them from other brokers.
public record ShareOffsets(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> lags) {

  /// The result omits each group that could not be read completely.
  ///
  /// @param groups ids by coordinator
  public static CompletableFuture<Map<String, ShareOffsets>> read(
      BrokerFanOut brokers, Map<Integer, List<String>> groups) {
    CompletableFuture<Map<String, ShareOffsets>> all =
        CompletableFuture.completedFuture(new HashMap<>());
    for (var coordinator : groups.entrySet()) {
      var request = new DescribeShareGroupOffsetsRequestData();
      for (String id : coordinator.getValue()) {
        request
            .groups()
            .add(new DescribeShareGroupOffsetsRequestGroup().setGroupId(id).setTopics(null));
      }
      if (!request.groups().isEmpty()) {
        var response =
            brokers
                .send(coordinator.getKey(), request)
                .exceptionally(_ -> new DescribeShareGroupOffsetsResponseData());
        all = all.thenCombine(response, ShareOffsets::addAll);
      }
    }
    return all;
  }

  private static Map<String, ShareOffsets> addAll(
      Map<String, ShareOffsets> into, ApiMessage response) {
    for (var group : ((DescribeShareGroupOffsetsResponseData) response).groups()) {
      if (group.errorCode() == Errors.NONE.code()) {
        add(into, group);
      }
    }
    return into;
  }

  private static void add(
      Map<String, ShareOffsets> into, DescribeShareGroupOffsetsResponseGroup group) {
    var offsets = new ShareOffsets(new LinkedHashMap<>(), new HashMap<>());
    for (var topic : group.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.errorCode() != Errors.NONE.code()) {
          return;
        }
        var id = new TopicPartition(topic.topicName(), partition.partitionIndex());
        if (partition.startOffset() >= 0) {
          offsets.starts.put(id, partition.startOffset());
        }
        if (partition.lag() >= 0) {
          offsets.lags.put(id, partition.lag());
        }
      }
    }
    into.put(group.groupId(), offsets);
  }
}
