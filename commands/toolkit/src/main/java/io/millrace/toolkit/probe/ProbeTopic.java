package io.millrace.toolkit.probe;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.DisposableTopics;
import io.millrace.toolkit.client.Failures;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Keeps a partition of the probe's topic on each broker. It only adds partitions, and so competes
/// with neither an operator nor a balancer. One thread at a time.
final class ProbeTopic {
  private static final int REPLICAS = 3;
  private static final int MAX_PARTITIONS_PER_BROKER = 3;
  private static final Map<String, String> SETTINGS =
      Map.of("cleanup.policy", "delete", "retention.ms", "3600000", "segment.ms", "3600000");

  private final Admin admin;
  private final String name;
  private final Set<Integer> oncePreferred = new HashSet<>();

  ProbeTopic(Admin admin, String name) {
    this.admin = admin;
    this.name = name;
  }

  /// Creates the topic if it is missing, and then returns no partitions.
  List<TopicPartitionInfo> describeOrCreate(int brokers) {
    var described = admin.describeTopics(List.of(name)).topicNameValues();
    if (!Failures.failedWith(UnknownTopicOrPartitionException.class, described, name)) {
      return Failures.await("topic " + name, described, name).partitions();
    }
    int replicas = Math.min(REPLICAS, brokers);
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put("min.insync.replicas", Integer.toString(Math.max(1, replicas - 1)));
    try {
      DisposableTopics.create(
          admin, new NewTopic(name, brokers, (short) replicas).configs(settings));
    } catch (CommandFailure e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw e;
      }
    }
    return List.of();
  }

  /// Adds a partition for each broker that is the preferred leader of none. A broker that has lost
  /// its partition and coordinates no group is probably being drained, and gets no other.
  ///
  /// @param errors gets each refusal, as for a cordoned broker
  void extend(
      List<TopicPartitionInfo> partitions,
      List<Node> brokers,
      Set<Integer> coordinators,
      Consumer<Exception> errors) {
    Set<Integer> preferred = new HashSet<>();
    partitions.forEach(it -> preferred.add(it.replicas().getFirst().id()));
    oncePreferred.addAll(preferred);
    int count = partitions.size();
    for (Node broker : brokers) {
      boolean drained = oncePreferred.contains(broker.id()) && !coordinators.contains(broker.id());
      if (count > 0
          && count < MAX_PARTITIONS_PER_BROKER * brokers.size()
          && !drained
          && !preferred.contains(broker.id())) {
        var added =
            NewPartitions.increaseTo(
                count + 1,
                List.of(
                    replicas(broker, partitions.get(broker.id() % partitions.size()).replicas())));
        try {
          Failures.await(
              "a partition for broker " + broker.id(),
              admin.createPartitions(Map.of(name, added)).all());
          count++;
        } catch (CommandFailure e) {
          errors.accept(e);
        }
      }
    }
  }

  /// The replicas of an existing partition, with `leader` in place of one in its own rack.
  static List<Integer> replicas(Node leader, List<Node> model) {
    Stream<Node> followers =
        model.stream().sorted(Comparator.comparing(it -> Objects.equals(it.rack(), leader.rack())));
    return Stream.concat(Stream.of(leader), followers)
        .map(Node::id)
        .distinct()
        .limit(model.size())
        .toList();
  }
}
