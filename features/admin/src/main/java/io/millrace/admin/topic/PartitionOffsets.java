package io.millrace.admin.topic;

import io.millrace.admin.client.Futures;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/// The result of ListOffsets. Partitions fail individually.
///
/// @param offsets -1 where no record matches the request
public record PartitionOffsets(
    Map<TopicPartition, Long> offsets, SortedMap<TopicPartition, ApiException> failures) {
  /// By topic, then by partition number.
  public static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  /// A live leader responds at once. A missing one must not delay the other partitions for long.
  private static final int TIMEOUT_MS = 5_000;

  public static PartitionOffsets ask(
      Admin admin, Collection<TopicPartition> partitions, OffsetSpec spec) {
    return ask(admin, partitions, _ -> spec, new ListOffsetsOptions().timeoutMs(TIMEOUT_MS));
  }

  public static PartitionOffsets ask(
      Admin admin,
      Collection<TopicPartition> partitions,
      Function<TopicPartition, OffsetSpec> spec,
      ListOffsetsOptions options) {
    var result = new PartitionOffsets(new HashMap<>(), new TreeMap<>(ORDER));
    if (partitions.isEmpty()) {
      return result;
    }
    Map<TopicPartition, OffsetSpec> request = new HashMap<>();
    partitions.forEach(partition -> request.put(partition, spec.apply(partition)));
    ListOffsetsResult response = admin.listOffsets(request, options);
    for (TopicPartition partition : request.keySet()) {
      try {
        result.offsets.put(partition, Futures.get(response.partitionResult(partition)).offset());
      } catch (ApiException e) {
        result.failures.put(partition, e);
      }
    }
    return result;
  }

  /// Null if the leader did not respond.
  public @Nullable Long of(TopicPartition partition) {
    return offsets.get(partition);
  }

  /// @throws OffsetUnavailable for the first partition that failed
  public Map<TopicPartition, Long> requireAll() {
    if (!failures.isEmpty()) {
      throw new OffsetUnavailable(failures.firstKey(), failures.firstEntry().getValue());
    }
    return offsets;
  }
}
