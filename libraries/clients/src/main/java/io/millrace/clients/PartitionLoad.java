package io.millrace.clients;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.PartitionInfo;

/// What this producer has sent to each partition of late, with and without keys. Records without a
/// key go to the partition that got least. Safe on any thread.
final class PartitionLoad {

  /// So many bytes go to one partition before the next is chosen: the usual `batch.size`.
  private static final int STAY_BYTES = 16 << 10;

  /// When so much was sent, old bytes count half.
  private static final long FORGET_BYTES = 64L << 20;

  private final Map<String, Topic> topics = new ConcurrentHashMap<>();

  private static final class Topic {
    private long[] sent = new long[0];
    private long sum;
    private int current = -1;
    private long staysFor;

    synchronized void add(int partition, int partitions, long bytes) {
      if (sent.length < partitions) {
        // A partition that is new does not get everything until it has caught up.
        long least = Arrays.stream(sent).min().orElse(0);
        int known = sent.length;
        sent = Arrays.copyOf(sent, partitions);
        Arrays.fill(sent, known, partitions, least);
        sum += least * (partitions - known);
      }
      sent[partition] += bytes;
      sum += bytes;
      if (sum > FORGET_BYTES) {
        sum = 0;
        for (int i = 0; i < sent.length; i++) {
          sent[i] /= 2;
          sum += sent[i];
        }
      }
    }

    synchronized int choose(List<PartitionInfo> partitions, int count, long bytes) {
      if (staysFor <= 0 || partitions.stream().noneMatch(each -> each.partition() == current)) {
        add(0, count, 0);
        current = partitions.get(0).partition();
        for (PartitionInfo each : partitions) {
          current = sent[each.partition()] < sent[current] ? each.partition() : current;
        }
        staysFor = STAY_BYTES;
      }
      staysFor -= bytes;
      add(current, count, bytes);
      return current;
    }
  }

  private Topic topic(String name) {
    return topics.computeIfAbsent(name, ignored -> new Topic());
  }

  /// Notes a record whose key has chosen the partition.
  void add(String topic, int partition, int partitions, long bytes) {
    topic(topic).add(partition, partitions, bytes);
  }

  /// Chooses a partition for a record without a key, among those that have a leader.
  int choose(String topic, Cluster cluster, long bytes) {
    List<PartitionInfo> all = cluster.partitionsForTopic(topic);
    List<PartitionInfo> led = cluster.availablePartitionsForTopic(topic);
    return topic(topic).choose(led.isEmpty() ? all : led, all.size(), bytes);
  }
}
