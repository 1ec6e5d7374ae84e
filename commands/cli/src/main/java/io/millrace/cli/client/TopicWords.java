package io.millrace.cli.client;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

/// Topics and partitions as people write them: `orders`, `orders:3`.
public final class TopicWords {
  private TopicWords() {}

  /// All partitions that the words name.
  ///
  /// @throws CommandFailure if one does not exist
  public static List<TopicPartition> partitions(Admin admin, Collection<String> words) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (String word : words) {
      int colon = word.indexOf(':');
      String name = colon < 0 ? word : word.substring(0, colon);
      TopicDescription topic =
          Failures.await(
              "topic " + name, admin.describeTopics(List.of(name)).topicNameValues(), name);
      List<TopicPartition> named =
          topic.partitions().stream()
              .filter(each -> colon < 0 || word.substring(colon + 1).equals("" + each.partition()))
              .map(each -> new TopicPartition(name, each.partition()))
              .toList();
      if (named.isEmpty()) {
        throw CommandFailure.failed(
            "there is no partition " + word,
            name + " has partitions 0 to " + (topic.partitions().size() - 1));
      }
      partitions.addAll(named);
    }
    return partitions;
  }
}
