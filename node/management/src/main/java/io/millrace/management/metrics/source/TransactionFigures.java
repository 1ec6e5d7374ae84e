package io.millrace.management.metrics.source;

import io.millrace.coordination.transaction.TransactionCoordinator;
import io.millrace.coordination.transaction.TransactionView;
import io.millrace.management.metrics.Lookback;
import io.millrace.runtime.Clock;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The transactions that this broker coordinates: Kafka's and Confluent's
/// `transaction-coordinator-metrics`.
public final class TransactionFigures implements MetricSource {

  private static final String PREFIX = "kafka_server_transaction_coordinator_metrics_";

  private final int nodeId;
  private final Supplier<MetadataImage> metadata;
  private final TransactionCoordinator coordinator;
  private final Clock clock;
  private final Lookback<Long> timeouts;
  private volatile List<TransactionView> known = List.of();

  public TransactionFigures(
      int nodeId,
      Supplier<MetadataImage> metadata,
      TransactionCoordinator coordinator,
      Clock clock) {
    this.nodeId = nodeId;
    this.metadata = metadata;
    this.coordinator = coordinator;
    this.clock = clock;
    this.timeouts = new Lookback<>(0L, clock.nanos());
  }

  @Override
  public void refresh(Runnable then) {
    coordinator
        .list(_ -> true)
        .whenComplete((found, failure) -> {
          if (failure == null) {
            known = found;
          }
          then.run();
        });
  }

  @Override
  public void write(MetricSink out) {
    gauge(out, "transactional_id_count", "Transactional ids.", known.size());
    long nowMs = clock.wallMs();
    long oldest =
        known.stream()
            .filter(one -> one.state() == TransactionState.ONGOING && one.startMs() >= 0)
            .mapToLong(one -> nowMs - one.startMs())
            .max()
            .orElse(0);
    gauge(
        out,
        "active_transaction_total_time_max",
        "Milliseconds for which the oldest open transaction has been open.",
        Math.max(0, oldest));
    long aborted = coordinator.counters().timeouts();
    counter(out, "transaction_timeout_count", "Transactions aborted by their timeout.", aborted);
    long now = clock.nanos();
    Lookback.Mark<Long> before = timeouts.ask(aborted, now);
    gauge(
        out,
        "transaction_timeout_rate",
        "Transaction timeouts per second, over the last one to two minutes.",
        (aborted - before.value()) / before.secondsUntil(now));
    counter(
        out,
        "transaction_state_error_count",
        "Requests that were invalid in their transaction's state.",
        coordinator.counters().stateErrors());
    gauge(
        out,
        "prepare_commit_to_complete_commit_latency",
        "Average milliseconds to write the markers of a commit.",
        coordinator.counters().commitMsOnAverage());
    gauge(
        out,
        "partitions_total_size",
        "Partitions of __transaction_state that this broker coordinates.",
        shards());
    gauge(
        out,
        "partition_load_time_avg",
        "Average milliseconds to load a partition of __transaction_state.",
        coordinator.loadTimes().average());
    gauge(
        out,
        "partition_load_time_max",
        "Maximum milliseconds to load a partition of __transaction_state.",
        coordinator.loadTimes().longest());
  }

  private long shards() {
    TopicImage topic = metadata.get().topics().getTopic(Topic.TRANSACTION_STATE_TOPIC_NAME);
    return topic == null
        ? 0
        : topic.partitions().values().stream().filter(one -> one.leader == nodeId).count();
  }

  private static void gauge(MetricSink out, String name, String help, double value) {
    out.single(PREFIX + name, Kind.GAUGE, help, value);
  }

  private static void counter(MetricSink out, String name, String help, long value) {
    out.single(PREFIX + name, Kind.COUNTER, help, value);
  }
}
