package io.millrace.linking.peer;

import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.state.BrokerOperations.LinkProgress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The lag and RPO of a set of partitions. Each is null if it is unknown for any of them.
public record MirrorLag(@Nullable Long lag, @Nullable Long rpoMs) {

  public static MirrorLag of(
      List<TopicIdPartition> partitions, Map<TopicPartition, LinkedPartitionStatus> logs) {
    List<LinkedPartitionStatus> reported =
        partitions.stream()
            .map(id -> logs.get(id.topicPartition()))
            .filter(Objects::nonNull)
            .toList();
    return of(reported, partitions.size());
  }

  public static MirrorLag of(List<LinkedPartitionStatus> reported, int partitions) {
    return reported.size() < partitions
        ? new MirrorLag(null, null)
        : new MirrorLag(
            combine(reported, LinkedPartitionStatus::lag, Long::sum),
            combine(reported, LinkedPartitionStatus::rpoMs, Math::max));
  }

  /// Includes the delays of the closed cut, and of a source that is a mirror itself.
  public @Nullable Long totalRpoMs(LinkProgress progress) {
    return rpoMs == null || progress.sourceRpoMs() < 0
        ? null
        : LinkProgress.rpoMs(rpoMs, progress.cutDelayMs()) + progress.sourceRpoMs();
  }

  private static @Nullable Long combine(
      List<LinkedPartitionStatus> logs,
      Function<LinkedPartitionStatus, @Nullable Long> value,
      BinaryOperator<Long> merge) {
    return logs.stream().map(value).anyMatch(Objects::isNull)
        ? null
        : logs.stream().map(value).reduce(merge).orElse(null);
  }
}
