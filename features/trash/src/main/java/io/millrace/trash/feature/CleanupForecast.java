package io.millrace.trash.feature;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.Durations;
import io.millrace.log.config.LogConfig;
import io.millrace.runtime.EventLoop;
import io.millrace.spi.management.Deadlines;
import io.millrace.trash.FolderContents;
import io.millrace.trash.RemoteTrash;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Decides whether a restored topic's own cleanup would remove records that the trash could still
/// keep. The entry then stays, because it may be their only copy. Unknown values count as a risk.
///
/// @param oldestMs the lowest first timestamp of a partition
/// @param bytes of the largest partition
record CleanupForecast(long oldestMs, long bytes) {
  private static final int CATALOG_TIMEOUT_MS = 5_000;

  /// Measures the partitions that have records in the trash.
  static CompletableFuture<CleanupForecast> of(
      List<PartitionSource> partitions, @Nullable RemoteTrash store, EventLoop loop) {
    var all = CompletableFuture.completedFuture(new CleanupForecast(Long.MAX_VALUE, 0));
    for (PartitionSource partition : partitions) {
      if (partition.start() < partition.end() && partition.copies().getFirst().item() != null) {
        all =
            all.thenCombine(
                measure(partition, store, loop),
                (one, other) ->
                    new CleanupForecast(
                        Math.min(one.oldestMs, other.oldestMs), Math.max(one.bytes, other.bytes)));
      }
    }
    return all;
  }

  private static CompletableFuture<CleanupForecast> measure(
      PartitionSource partition, @Nullable RemoteTrash store, EventLoop loop) {
    LogCopy copy = partition.copies().getFirst();
    FolderContents local = Objects.requireNonNullElse(copy.contents(), FolderContents.UNKNOWN);
    if (store == null || !copy.topic().isTiered() || local.firstOffset() <= partition.start()) {
      return CompletableFuture.completedFuture(
          new CleanupForecast(local.oldestMs(), local.bytes()));
    }
    var id = new TopicIdPartition(Uuid.fromString(copy.topicId()), copy.partition());
    return Deadlines.run(
            loop,
            CATALOG_TIMEOUT_MS,
            () -> store.contents(id, partition.start(), local.firstOffset()))
        .exceptionally(_ -> FolderContents.UNKNOWN)
        .thenApply(remote ->
            new CleanupForecast(
                remote.oldestMs(), Math.max(remote.bytes(), remote.bytes() + local.bytes())));
  }

  /// @param keepsSuperseded whether compaction counts as a loss
  /// @param horizonMs until when the trash keeps an entry that is made now
  Review review(
      LogConfig config, boolean keepsSuperseded, String target, long nowMs, long horizonMs) {
    List<String> effects = new ArrayList<>();
    List<String> overrides = new ArrayList<>();
    if (config.delete()
        && config.retentionMs() >= 0
        && horizonMs - oldestMs > config.retentionMs()) {
      long leftMs = config.retentionMs() - (nowMs - oldestMs);
      effects.add(
          "retention.ms="
              + config.retentionMs()
              + (oldestMs < 0
                  ? " may delete restored records"
                  : leftMs <= 0
                      ? " deletes restored records at once"
                      : " deletes restored records in about " + Durations.rounded(leftMs)));
      overrides.add("retention.ms=-1");
    }
    if (config.delete() && config.retentionBytes() >= 0 && bytes > config.retentionBytes()) {
      effects.add(
          "retention.bytes=" + config.retentionBytes() + " may delete restored records at once");
      overrides.add("retention.bytes=-1");
    }
    if (keepsSuperseded
        && config.compact()
        && bytes > 0
        && horizonMs - oldestMs > config.compaction().minLagMs()) {
      effects.add("compaction removes superseded values and old tombstones");
      overrides.add("min.compaction.lag.ms=" + Long.MAX_VALUE);
    }
    return effects.isEmpty()
        ? Review.SAFE
        : Review.of(
            Risk.of(
                Risk.Kind.LOSES_RECORDS,
                "topic " + target,
                "With these settings, %s. The entry therefore stays in the trash. To keep all records in the topic, add --topic-config %s"
                    .formatted(
                        String.join(", and ", effects),
                        String.join(" --topic-config ", overrides))));
  }
}
