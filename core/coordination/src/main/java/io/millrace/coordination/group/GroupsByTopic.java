package io.millrace.coordination.group;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupShardBridge;

/// Finds the groups of a shard that have offsets for some topics, or subscribe to them. All waiting
/// queries share one pass over the groups, which visits no member and waits for no write.
/// Thread-safe.
final class GroupsByTopic {
  private static final class Query {
    final Set<String> topics;

    /// Empty until a pass has answered the query.
    final Map<String, Set<String>> groups = new HashMap<>();

    Query(Set<String> topics) {
      this.topics = topics;
    }
  }

  private final CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime;
  private final Map<TopicPartition, Queue<Query>> waiting = new ConcurrentHashMap<>();

  GroupsByTopic(CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime) {
    this.runtime = runtime;
  }

  /// Fails if the shard is not loaded here.
  ///
  /// @param then gets the groups of each topic, on the shard's loop. They may have changed since
  <T> CompletableFuture<T> find(
      TopicPartition shard,
      Set<String> topics,
      BiFunction<GroupShardBridge, Map<String, Set<String>>, T> then) {
    var query = new Query(topics);
    Queue<Query> queue = waiting.computeIfAbsent(shard, _ -> new ConcurrentLinkedQueue<>());
    queue.add(query);
    return runtime
        .scheduleReadOperation(
            "find-groups-by-topic",
            shard,
            (state, _) -> {
              if (query.groups.isEmpty()) {
                answer(GroupShardBridge.of(state), queue);
              }
              return then.apply(GroupShardBridge.of(state), query.groups);
            })
        .whenComplete((_, _) -> queue.remove(query));
  }

  private static void answer(GroupShardBridge shard, Queue<Query> queue) {
    Map<String, Set<String>> found = new HashMap<>();
    for (Query query = queue.poll(); query != null; query = queue.poll()) {
      for (String topic : query.topics) {
        query.groups.put(topic, found.computeIfAbsent(topic, _ -> new LinkedHashSet<>()));
      }
    }
    for (String group : shard.groupIds()) {
      add(found, group, shard.offsets(group).keySet());
      add(found, group, shard.subscribedTopics(group));
    }
  }

  /// Iterates over the smaller set of topics.
  private static void add(Map<String, Set<String>> found, String group, Set<String> topics) {
    for (String topic : topics.size() < found.size() ? topics : found.keySet()) {
      if (topics.contains(topic) && found.get(topic) instanceof Set<String> groups) {
        groups.add(group);
      }
    }
  }
}
