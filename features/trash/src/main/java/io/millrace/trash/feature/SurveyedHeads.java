package io.millrace.trash.feature;

import io.millrace.spi.BrokerContext;
import io.millrace.trash.ClusterTrash;
import io.millrace.trash.TopicPolicy;
import io.millrace.trash.TrashRules;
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

  /// @param starts null if a broker or a disk was unavailable
  private record Result(long beganNanos, @Nullable Map<TopicIdPartition, Long> starts) {}

  private final BrokerContext broker;
  private final TrashCalls calls;
  private final TrashRules rules;
  private final AtomicBoolean surveying = new AtomicBoolean();
  private volatile @Nullable Result latest;

  SurveyedHeads(BrokerContext broker, TrashCalls calls, TrashRules rules) {
    this.broker = broker;
    this.calls = calls;
    this.rules = rules;
  }

  @Override
  public long keptFrom(TopicIdPartition partition, long beforeNanos) {
    long nowNanos = broker.world().clock().nanos();
    if (TimeUnit.NANOSECONDS.toMillis(nowNanos - beforeNanos) >= rules.retentionMs()
        || (rules.policy(partition.topicId()) instanceof TopicPolicy policy && !policy.enabled())) {
      return Long.MAX_VALUE;
    }
    Result result = latest instanceof Result it && it.beganNanos - beforeNanos >= 0 ? it : null;
    if ((result == null || nowNanos - result.beganNanos >= MAX_AGE_NANOS)
        && surveying.compareAndSet(false, true)) {
      broker.dutyLoop().execute(() -> survey(nowNanos));
    }
    return result == null || result.starts == null
        ? 0
        : result.starts.getOrDefault(partition, Long.MAX_VALUE);
  }

  private void survey(long beganNanos) {
    var _ =
        calls
            .survey(null)
            .whenComplete((survey, failure) -> {
              boolean isComplete = failure == null && survey.unreached().isEmpty();
              latest = new Result(beganNanos, isComplete ? starts(survey) : null);
              surveying.set(false);
            });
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
