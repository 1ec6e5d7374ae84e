package io.millrace.admin.records.read;

import io.millrace.admin.client.CallFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Where the partitions of a topic are at a moment.
///
/// @param leaders of the partitions that have one, by number
public record TopicLayout(String topic, Uuid id, int partitions, Map<Integer, Node> leaders) {

  /// Asks the cluster.
  ///
  /// @throws CallFailure where there is no such topic, or no answer
  public static TopicLayout of(Admin admin, String topic) throws CallFailure, InterruptedException {
    return of(admin, topic, "Read");
  }

  /// @param operation what the caller needs next, which includes Describe
  public static TopicLayout of(Admin admin, String topic, String operation)
      throws CallFailure, InterruptedException {
    try {
      TopicDescription described =
          admin.describeTopics(List.of(topic)).topicNameValues().values().iterator().next().get();
      Map<Integer, Node> leaders = new HashMap<>();
      for (TopicPartitionInfo partition : described.partitions()) {
        Node leader = partition.leader();
        if (leader != null && !leader.isEmpty()) {
          leaders.put(partition.partition(), leader);
        }
      }
      return new TopicLayout(topic, described.topicId(), described.partitions().size(), leaders);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException
          || e.getCause() instanceof InvalidTopicException) {
        throw CallFailure.notFound("The topic " + topic);
      }
      if (e.getCause() instanceof TopicAuthorizationException) {
        throw CallFailure.forbidden(operation + " on the topic " + topic);
      }
      throw unanswered(e);
    }
  }

  /// Offsets of partitions, of those that have a leader. A time behind the last record gives -1.
  public Map<Integer, Long> offsets(Admin admin, Collection<Integer> asked, OffsetSpec spec)
      throws CallFailure, InterruptedException {
    Map<TopicPartition, OffsetSpec> question = new HashMap<>();
    for (Integer partition : asked) {
      if (leaders.containsKey(partition)) {
        question.put(new TopicPartition(topic, partition), spec);
      }
    }
    ListOffsetsResult result =
        admin.listOffsets(question, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED));
    Map<Integer, Long> offsets = new HashMap<>();
    List<ExecutionException> failures = new ArrayList<>();
    for (TopicPartition partition : question.keySet()) {
      try {
        offsets.put(partition.partition(), result.partitionResult(partition).get().offset());
      } catch (ExecutionException e) {
        failures.add(e);
      }
    }
    if (offsets.isEmpty() && !failures.isEmpty()) {
      throw unanswered(failures.getFirst());
    }
    return offsets;
  }

  private static CallFailure unanswered(ExecutionException e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    return new CallFailure(503, "The cluster does not respond: " + cause.getMessage());
  }
}
