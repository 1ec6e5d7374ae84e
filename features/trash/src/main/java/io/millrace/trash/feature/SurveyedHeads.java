package io.millrace.trash.feature;

import io.millrace.spi.BrokerContext;
import io.millrace.trash.ClusterTrash;
import io.millrace.trash.TopicPolicy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Caches where the head items of all brokers begin. All partitions share one survey, which is
/// repeated only while they ask.
final class SurveyedHeads implements ClusterTrash {
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// @param unreached see [Survey#unreached]
  private record Result(
      long beganNanos, Map<TopicIdPartition, Long> starts, List<Integer> unreached) {}

  private final BrokerContext broker;
  private final TrashCalls calls;
  private final TopicHistory history;
  private final AtomicBoolean surveying = new AtomicBoolean();
  private volatile @Nullable Result latest;

  SurveyedHeads(BrokerContext broker, TrashCalls calls, TopicHistory history) {
    this.broker = broker;
    this.calls = calls;
    this.history = history;
  }

  @Override
  public long keptFrom(TopicIdPartition partition, long beforeNanos) {
    long nowNanos = broker.world().clock().nanos();
    if (TimeUnit.NANOSECONDS.toMillis(nowNanos - beforeNanos) >= history.retentionMs()
        || (history.policy(partition.topicId()) instanceof TopicPolicy policy
            && !policy.enabled())) {
      return Long.MAX_VALUE;
    }
    Result result = latest instanceof Result it && it.beganNanos - beforeNanos >= 0 ? it : null;
    if ((result == null || nowNanos - result.beganNanos >= MAX_AGE_NANOS)
        && surveying.compareAndSet(false, true)) {
      broker.dutyLoop().execute(() -> survey(nowNanos));
    }
    return result != null
            && result.unreached.stream()
                .allMatch(id -> history.missed.awaitsPurge(id, partition.topicId()))
        ? result.starts.getOrDefault(partition, Long.MAX_VALUE)
        : 0;
  }

  private void survey(long beganNanos) {
    var _ =
        calls
            .survey(null)
            .thenAccept(it -> latest = new Result(beganNanos, starts(it), it.unreached()))
            .whenComplete((_, _) -> surveying.set(false));
  }

  private static Map<TopicIdPartition, Long> starts(Survey survey) {
    return survey
        .all(LocalTrash.Report::copies)
        .filter(it -> it.cause().isHead())
        .collect(
            Collectors.toMap(
                it -> new TopicIdPartition(Uuid.fromString(it.topicId()), it.partition()),
                it -> it.extent().start(),
                Math::min));
  }
}
