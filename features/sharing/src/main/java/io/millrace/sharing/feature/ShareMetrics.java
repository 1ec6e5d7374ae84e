package io.millrace.sharing.feature;

import io.millrace.admin.report.KeyOrderStatus;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.coordination.share.SharePosition;
import io.millrace.runtime.metrics.Labels;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.sharing.session.ShareService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;

/// Metrics of share groups. The group's coordinator reports the lag, so that a group without
/// members has one. Partition leaders report the rest.
public final class ShareMetrics implements MetricSource {
  public record Count(Labels labels, long records) {}

  private final Supplier<Optional<ShareService>> service;
  private final Supplier<CompletableFuture<List<DescribeShareGroupOffsetsResponseGroup>>> offsets;
  private final Supplier<CompletableFuture<List<Count>>> failedRecords;
  private final AtomicBoolean readingLag = new AtomicBoolean();
  private volatile List<SharePartitionStatus> partitions = List.of();
  private volatile List<Count> lags = List.of();
  private volatile List<Count> failed = List.of();

  /// @param offsets describes the share groups that this broker coordinates
  public ShareMetrics(
      Supplier<Optional<ShareService>> service,
      Supplier<CompletableFuture<List<DescribeShareGroupOffsetsResponseGroup>>> offsets,
      Supplier<CompletableFuture<List<Count>>> failedRecords) {
    this.service = service;
    this.offsets = offsets;
    this.failedRecords = failedRecords;
  }

  @Override
  public void refresh(Runnable then) {
    List<CompletableFuture<?>> parts = new ArrayList<>();
    service.get().ifPresent(it -> parts.add(it.status().thenAccept(rows -> partitions = rows)));
    parts.add(
        failedRecords
            .get()
            .whenComplete((counts, failure) -> failed = failure == null ? counts : List.of()));
    if (readingLag.compareAndSet(false, true)) {
      parts.add(
          offsets
              .get()
              .whenComplete((groups, failure) -> {
                lags = failure == null ? lags(groups) : List.of();
                readingLag.set(false);
              }));
    }
    CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .whenComplete((_, _) -> then.run());
  }

  /// Only share-partitions with failed records have a sample.
  static List<Count> failed(List<SharePosition> positions, TopicsImage topics) {
    List<Count> counts = new ArrayList<>();
    for (SharePosition it : positions) {
      long records = it.failed().count() + it.failed().lost();
      if (records > 0
          && topics.getTopic(Uuid.fromString(it.topicId())) instanceof TopicImage topic) {
        counts.add(new Count(labels(it.group(), topic.name(), it.partition()), records));
      }
    }
    return counts;
  }

  /// An unknown lag has no sample.
  private static List<Count> lags(List<DescribeShareGroupOffsetsResponseGroup> groups) {
    List<Count> known = new ArrayList<>();
    for (var group : groups) {
      for (var topic : group.topics()) {
        for (var partition : topic.partitions()) {
          if (partition.errorCode() == Errors.NONE.code() && partition.lag() >= 0) {
            known.add(
                new Count(
                    labels(group.groupId(), topic.topicName(), partition.partitionIndex()),
                    partition.lag()));
          }
        }
      }
    }
    return known;
  }

  @Override
  public void write(MetricSink out) {
    out.single(
        "millrace_share_sessions",
        Kind.GAUGE,
        "Open share sessions.",
        service.get().map(it -> it.limits().sessions().longValue()).orElse(0L));
    out.family("millrace_share_limit_reached", Kind.GAUGE, "1 if the broker is at this limit.");
    for (var usage : service.get().map(it -> it.limits().usage()).orElse(List.of())) {
      out.sampleAt(Labels.of("limit", usage.limit()), usage.reached() ? 1 : 0);
    }
    out.family("millrace_share_lag", Kind.GAUGE, "Unfinished records of a share group.");
    lags.forEach(lag -> out.sampleAt(lag.labels, lag.records));
    out.family(
        "millrace_share_failed_records",
        Kind.GAUGE,
        "Records that failed without a dead letter, and were neither retried nor discarded.");
    failed.forEach(count -> out.sampleAt(count.labels, count.records));
    write(
        out,
        "start_offset",
        "Offset of the first unfinished record.",
        SharePartitionStatus::startOffset);
    write(
        out,
        "start_age_seconds",
        "How long the first unfinished record has held back the delivery window.",
        it -> it.startAgeMs() / 1_000);
    write(
        out,
        "window_full",
        "1 if the window prevents further deliveries.",
        it -> it.windowFull() ? 1 : 0);
    write(
        out, "locked_records", "Records that members have acquired.", SharePartitionStatus::locked);
    write(out, "backoff_records", "Records that wait for a retry.", SharePartitionStatus::backoff);
    write(
        out,
        "pending_dead_letters",
        "Dead letters that are not stored yet.",
        SharePartitionStatus::pendingDeadLetters);
    writeOrder(
        out,
        "waiting_records",
        "Records that wait for an earlier one of their key.",
        KeyOrderStatus::waiting);
    writeOrder(
        out,
        "held_keys",
        "Keys that wait for the deadline of a lost lock.",
        KeyOrderStatus::heldKeys);
    write(out, "delivered_total", "Deliveries.", it -> it.totals().delivered());
    write(out, "redelivered_total", "Deliveries after the first.", it -> it.totals().redelivered());
    write(out, "accepted_total", "Accepted records.", it -> it.totals().accepted());
    write(out, "rejected_total", "Rejected records.", it -> it.totals().rejected());
    write(
        out,
        "exhausted_total",
        "Records that reached the delivery limit.",
        it -> it.totals().exhausted());
    write(out, "expired_locks_total", "Expired record locks.", it -> it.totals().lockExpired());
    write(out, "dead_letters_total", "Stored dead letters.", it -> it.totals().deadLettered());
    write(
        out,
        "removed_total",
        "Records deleted from the log before they were finished.",
        it -> it.totals().removed());
  }

  private void write(
      MetricSink out, String name, String help, ToLongFunction<SharePartitionStatus> value) {
    out.family("millrace_share_" + name, name.endsWith("_total") ? Kind.COUNTER : Kind.GAUGE, help);
    partitions.forEach(
        it -> out.sampleAt(labels(it.group(), it.topic(), it.partition()), value.applyAsLong(it)));
  }

  /// Only ordered groups have samples.
  private void writeOrder(
      MetricSink out, String name, String help, ToLongFunction<KeyOrderStatus> value) {
    out.family("millrace_share_" + name, Kind.GAUGE, help);
    for (SharePartitionStatus it : partitions) {
      if (it.order() instanceof KeyOrderStatus order) {
        out.sampleAt(labels(it.group(), it.topic(), it.partition()), value.applyAsLong(order));
      }
    }
  }

  private static Labels labels(String group, String topic, int partition) {
    return Labels.of("group", group, "topic", topic, "partition", Integer.toString(partition));
  }
}
