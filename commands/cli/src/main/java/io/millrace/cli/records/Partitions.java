package io.millrace.cli.records;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/// The partitions that a command names, once each of them can be read.
final class Partitions {
  private Partitions() {}

  /// @param wanted numbers; empty for all
  /// @throws CommandFailure that names every topic and partition that is not there
  static List<TopicPartition> of(
      Consumer<?, ?> consumer, List<String> topics, List<Integer> wanted) {
    List<TopicPartition> partitions = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    for (String topic : topics) {
      List<PartitionInfo> found = consumer.partitionsFor(topic);
      if (found == null || found.isEmpty()) {
        missing.add("topic " + topic + " does not exist");
        continue;
      }
      for (int number : wanted) {
        if (found.stream().noneMatch(info -> info.partition() == number)) {
          missing.add(Destinations.missing(topic, number, found.size()));
        }
      }
      for (PartitionInfo info : found) {
        if (wanted.isEmpty() || wanted.contains(info.partition())) {
          partitions.add(new TopicPartition(topic, info.partition()));
          if (info.leader() == null || info.leader().isEmpty()) {
            silent.add(topic + "-" + info.partition() + " (broker " + replicas(info) + ")");
          }
        }
      }
    }
    if (!missing.isEmpty()) {
      throw CommandFailure.failed(
          String.join("; ", missing), "list the topics: millrace topic list");
    }
    if (!silent.isEmpty()) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "no running broker has " + String.join(", ", silent),
          "start that broker, or name other partitions by -p");
    }
    return partitions;
  }

  private static String replicas(PartitionInfo info) {
    List<String> ids = new ArrayList<>();
    for (Node node : info.replicas()) {
      ids.add(Integer.toString(node.id()));
    }
    return String.join(", ", ids);
  }
}
