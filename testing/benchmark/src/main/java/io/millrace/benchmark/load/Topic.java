package io.millrace.benchmark.load;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// A topic of the benchmark, on the listener that `cluster` uses.
public record Topic(ClusterAdmin cluster, TopicDescription description) {
  /// The settings of a topic whose records are synced before they are acknowledged.
  public static final Map<String, String> DURABLE = Map.of("flush.messages", "1");

  public String name() {
    return description.name();
  }

  public Uuid id() {
    return description.topicId();
  }

  public int partitions() {
    return description.partitions().size();
  }

  public List<TopicPartition> all() {
    return IntStream.range(0, partitions()).mapToObj(i -> new TopicPartition(name(), i)).toList();
  }

  public JavaClient client() {
    return cluster.client;
  }

  /// Waits until every partition has a leader and is as wanted.
  public void awaitEach(Predicate<TopicPartitionInfo> wanted) {
    cluster.describe(name(), wanted);
  }

  public void awaitInSync() {
    awaitInSync(Waits.INTERVAL);
  }

  public void awaitInSync(Duration interval) {
    await("all replicas in sync", interval, it -> it.isr().size() == it.replicas().size());
  }

  public void awaitPreferredLeaders(Duration interval) {
    await(
        "the preferred leaders", interval, it -> it.leader().id() == it.replicas().getFirst().id());
  }

  private void await(String subject, Duration interval, Predicate<TopicPartitionInfo> wanted) {
    Waits.until(
        subject,
        interval,
        () -> cluster.describe(name(), _ -> true).partitions().stream().allMatch(wanted));
  }

  /// Waits until each leader serves its partition, which can be later than the metadata shows it.
  public long[] endOffsets() {
    return offsets(OffsetSpec.latest());
  }

  public long[] offsets(OffsetSpec spec) {
    var wanted = all().stream().collect(Collectors.toMap(it -> it, _ -> spec));
    long[] offsets = new long[partitions()];
    cluster
        .get("the offsets of " + name(), it -> it.listOffsets(wanted).all())
        .forEach((partition, found) -> offsets[partition.partition()] = found.offset());
    return offsets;
  }

  public void set(String key, Object value) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, name());
    var change =
        new AlterConfigOp(new ConfigEntry(key, value.toString()), AlterConfigOp.OpType.SET);
    cluster.get(key, it -> it.incrementalAlterConfigs(Map.of(resource, List.of(change))).all());
  }

  public void delete() {
    cluster.change(
        "the deletion of " + name(),
        it -> it.deleteTopics(List.of(name())).all(),
        UnknownTopicOrPartitionException.class);
  }
}
