package io.millrace.server.rejoin;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.common.TopicIdPartition;

/// The partitions that prefer this broker, and that it has not led since its start. Each is claimed
/// until the broker leads it once, so a later change of leader is not undone.
final class LeadershipReturn {
  /// Per heartbeat.
  private static final int MAX_CLAIMS = 2_000;

  /// Neighbours belong to different topics, so that no step takes a whole topic.
  private static final Comparator<TopicIdPartition> ORDER =
      Comparator.comparing(TopicIdPartition::partitionId).thenComparing(TopicIdPartition::topicId);

  private final int broker;
  private final Set<TopicIdPartition> waiting = new LinkedHashSet<>();
  private final Set<TopicIdPartition> claimed = new LinkedHashSet<>();

  /// Steps that found too few replicas in sync leave their rest to later ones.
  private int allowance;

  LeadershipReturn(int broker, TopicsImage topics) {
    this.broker = broker;
    topics.topicsById().values().stream()
        .flatMap(topic -> preferredIn(topic).stream())
        .sorted(ORDER)
        .forEach(waiting::add);
    update(topics);
  }

  private List<TopicIdPartition> preferredIn(TopicImage topic) {
    return topic.partitions().entrySet().stream()
        .filter(partition -> partition.getValue().preferredReplica() == broker)
        .map(partition -> new TopicIdPartition(topic.id(), partition.getKey()))
        .toList();
  }

  /// Forgets the partitions that the broker leads, or that no longer prefer it.
  void update(TopicsImage topics) {
    waiting.removeIf(id -> isSettled(topics, id));
    claimed.removeIf(id -> isSettled(topics, id));
  }

  private boolean isSettled(TopicsImage topics, TopicIdPartition id) {
    PartitionRegistration now = topics.getPartition(id.topicId(), id.partitionId());
    return now == null || now.leader == broker || now.preferredReplica() != broker;
  }

  /// Claims more partitions, of those that have this broker in their ISR.
  void claim(int count, TopicsImage topics) {
    allowance += count;
    List<TopicIdPartition> next =
        waiting.stream().filter(id -> isInSync(topics, id)).limit(allowance).toList();
    allowance -= next.size();
    next.forEach(waiting::remove);
    claimed.addAll(next);
  }

  private boolean isInSync(TopicsImage topics, TopicIdPartition id) {
    PartitionRegistration now = topics.getPartition(id.topicId(), id.partitionId());
    return now != null && Replicas.contains(now.isr, broker);
  }

  List<TopicIdPartition> claims() {
    return claimed.stream().limit(MAX_CLAIMS).toList();
  }

  int size() {
    return waiting.size() + claimed.size();
  }
}
