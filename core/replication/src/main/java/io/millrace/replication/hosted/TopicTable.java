package io.millrace.replication.hosted;

import io.millrace.replication.partition.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.immutable.ImmutableMap;
import org.jspecify.annotations.Nullable;

/// The topics that this broker hosts, as of one metadata image. Immutable, published whole; whoever
/// caches what it found here compares tables by identity to see whether it is still current.
///
/// Successive tables share their unchanged parts, so a change takes logarithmic time.
public final class TopicTable {

  public static final TopicTable EMPTY =
      new TopicTable(ImmutableMap.empty(), ImmutableMap.empty(), 0);

  private final ImmutableMap<String, HostedTopic> byName;
  private final ImmutableMap<Uuid, HostedTopic> byId;
  private final long nextOrdinal;

  private TopicTable(
      ImmutableMap<String, HostedTopic> byName,
      ImmutableMap<Uuid, HostedTopic> byId,
      long nextOrdinal) {
    this.byName = byName;
    this.byId = byId;
    this.nextOrdinal = nextOrdinal;
  }

  public @Nullable HostedTopic topic(String name) {
    return byName.get(name);
  }

  public @Nullable HostedTopic topic(Uuid id) {
    return byId.get(id);
  }

  public @Nullable Partition partition(TopicPartition id) {
    HostedTopic topic = byName.get(id.topic());
    return topic == null ? null : topic.partition(id.partition());
  }

  /// In the order in which they were added.
  public Collection<HostedTopic> topics() {
    return byName.values().stream().sorted(Comparator.comparingLong(HostedTopic::ordinal)).toList();
  }

  /// Every partition of this broker.
  public List<Partition> partitions() {
    List<Partition> all = new ArrayList<>();
    for (HostedTopic topic : topics()) {
      for (int i = 0; i < topic.bound(); i++) {
        Partition partition = topic.partition(i);
        if (partition != null) {
          all.add(partition);
        }
      }
    }
    return all;
  }

  public Draft draft() {
    return new Draft(this);
  }

  /// A copy that is still being changed; belongs to who made it.
  public static final class Draft {

    private ImmutableMap<String, HostedTopic> byName;
    private ImmutableMap<Uuid, HostedTopic> byId;
    private long nextOrdinal;
    private final Map<Uuid, List<Partition>> added = new LinkedHashMap<>();
    private final Map<Uuid, String> names = new LinkedHashMap<>();

    private Draft(TopicTable from) {
      byName = from.byName;
      byId = from.byId;
      nextOrdinal = from.nextOrdinal;
    }

    public @Nullable HostedTopic topic(Uuid id) {
      return byId.get(id);
    }

    public @Nullable Partition partition(Uuid topicId, int index) {
      HostedTopic topic = byId.get(topicId);
      return topic == null ? null : topic.partition(index);
    }

    public void add(Partition partition) {
      Uuid topicId = partition.id().topicId();
      names.put(topicId, partition.id().topic());
      added.computeIfAbsent(topicId, _ -> new ArrayList<>()).add(partition);
    }

    public void remove(Uuid topicId, int index) {
      HostedTopic topic = byId.get(topicId);
      if (topic == null) {
        return;
      }
      HostedTopic rest = topic.with(index, null);
      if (rest.isEmpty()) {
        byId = byId.removed(topicId);
        if (topic.equals(byName.get(topic.name()))) {
          byName = byName.removed(topic.name());
        }
      } else {
        put(rest);
      }
    }

    private void put(HostedTopic topic) {
      byId = byId.updated(topic.id(), topic);
      byName = byName.updated(topic.name(), topic);
    }

    public TopicTable publish() {
      added.forEach((topicId, partitions) -> {
        HostedTopic before = byId.get(topicId);
        int bound = before == null ? 0 : before.bound();
        for (Partition partition : partitions) {
          bound = Math.max(bound, partition.id().partition() + 1);
        }
        @Nullable Partition[] slots = new Partition[bound];
        for (int i = 0; before != null && i < before.bound(); i++) {
          slots[i] = before.partition(i);
        }
        for (Partition partition : partitions) {
          slots[partition.id().partition()] = partition;
        }
        long ordinal = before == null ? nextOrdinal++ : before.ordinal();
        put(new HostedTopic(names.getOrDefault(topicId, ""), topicId, ordinal, slots));
      });
      added.clear();
      return new TopicTable(byName, byId, nextOrdinal);
    }
  }
}
