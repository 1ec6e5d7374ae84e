package io.millrace.admin.topic;

import io.millrace.admin.client.Futures;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.ShellCommand;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

/// Deletes a topic.
///
/// @param ranges of the partitions whose leaders responded
public record TopicDeletion(String topic, int partitions, List<LogRange> ranges) {
  public static TopicDeletion read(Admin admin, String topic) {
    TopicDescription description =
        Futures.get(admin.describeTopics(List.of(topic)).topicNameValues(), topic);
    List<TopicPartition> online =
        description.partitions().stream()
            .filter(it -> it.leader() != null && !it.leader().isEmpty())
            .map(it -> new TopicPartition(topic, it.partition()))
            .toList();
    return new TopicDeletion(
        topic, description.partitions().size(), List.copyOf(LogRange.read(admin, online).values()));
  }

  public Plan plan() {
    String count =
        (ranges.size() == partitions ? "" : "at least ")
            + Counts.of(ranges.stream().mapToLong(LogRange::records).sum(), "record");
    return new Plan(
        "Delete topic " + topic,
        List.of(
            new Plan.Row(
                topic,
                count,
                "deleted",
                "Clients can no longer read or write it.",
                "Deletes " + count)),
        new ShellCommand("topic delete", topic).toString(),
        topic,
        null);
  }
}
