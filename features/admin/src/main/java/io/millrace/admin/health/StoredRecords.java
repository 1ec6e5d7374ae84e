package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.report.CorruptRange;
import io.millrace.admin.report.MissingLog;
import io.millrace.admin.report.TieredPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// What brokers report of old records, on their disks and in remote storage. Kafka's APIs tell
/// nothing of it, and writes go on whatever is wrong here.
///
/// @param tiered by the leader's id
/// @param corrupt by the broker's id
/// @param missing by the broker's id
public record StoredRecords(
    Map<Integer, List<TieredPartition>> tiered,
    Map<Integer, List<CorruptRange>> corrupt,
    Map<Integer, List<MissingLog>> missing) {

  public static CompletionStage<StoredRecords> of(
      CompletionStage<ClusterReport<List<TieredPartition>>> tiered,
      CompletionStage<ClusterReport<List<CorruptRange>>> corrupt,
      CompletionStage<ClusterReport<List<MissingLog>>> missing) {
    return tiered.thenCompose(tiers ->
        corrupt.thenCombine(
            missing,
            (ranges, logs) ->
                new StoredRecords(tiers.brokers(), ranges.brokers(), logs.brokers())));
  }

  /// What the leaders of tiered partitions cannot do with the store, and why.
  public Map<TopicPartition, String> storeFailures() {
    Map<TopicPartition, String> failures = new LinkedHashMap<>();
    tiered.values().stream()
        .flatMap(Collection::stream)
        .filter(partition -> !partition.failure().isEmpty())
        .forEach(partition -> failures.put(partition.id(), partition.failure()));
    return failures;
  }

  /// Null for a topic that is not tiered.
  public @Nullable Long remoteBytes(String topic) {
    return tiered.values().stream()
        .flatMap(Collection::stream)
        .filter(partition -> partition.id().topic().equals(topic))
        .map(TieredPartition::remoteBytes)
        .reduce(Long::sum)
        .orElse(null);
  }

  boolean covers(int broker) {
    return tiered.containsKey(broker) && corrupt.containsKey(broker) && missing.containsKey(broker);
  }

  public StoredRecords restrictedTo(Predicate<String> topics) {
    return new StoredRecords(
        filter(tiered, it -> topics.test(it.id().topic())),
        filter(corrupt, it -> topics.test(it.partition().topic())),
        filter(missing, it -> topics.test(it.partition().topic())));
  }

  private static <T> Map<Integer, List<T>> filter(Map<Integer, List<T>> all, Predicate<T> keep) {
    Map<Integer, List<T>> kept = new LinkedHashMap<>();
    all.forEach((broker, rows) -> kept.put(broker, rows.stream().filter(keep).toList()));
    return kept;
  }
}
