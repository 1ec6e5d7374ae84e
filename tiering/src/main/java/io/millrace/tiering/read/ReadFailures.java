package io.millrace.tiering.read;

import io.millrace.log.format.DamagedBatchException;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.DamagedObjectException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Failed downloads, at most one per segment. A monitor.
///
/// A failure expires after a minute, unless it showed damage. No listing would find that again, so
/// the download is repeated every minute until it succeeds or the object is gone.
final class ReadFailures {

  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// @param part identifies the index or byte range within the segment
  record Download(TopicIdPartition partition, Uuid segment, String part, Runnable retry) {}

  private record Failure(Download download, long nanos, String text, boolean damaged) {}

  private final LongSupplier nanos;
  private final Map<TopicIdPartition, Map<Uuid, Failure>> failures = new LinkedHashMap<>();

  ReadFailures(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Records the outcome of a download, and passes it on.
  <T> Completion<T> noted(Download download, Completion<T> then) {
    return Completion.of(
        result -> {
          onDone(download);
          then.onDone(result);
        },
        cause -> {
          onFailed(download, cause);
          then.onFailed(cause);
        });
  }

  private synchronized void onDone(Download download) {
    Map<Uuid, Failure> bySegment = failures.get(download.partition);
    if (bySegment != null
        && bySegment.get(download.segment) instanceof Failure known
        && known.download.part.equals(download.part)) {
      bySegment.remove(download.segment);
    }
  }

  private synchronized void onFailed(Download download, IOException cause) {
    Failure failure =
        new Failure(
            download,
            nanos.getAsLong(),
            "cannot read a remote segment: " + cause.getMessage(),
            cause instanceof DamagedObjectException || cause instanceof DamagedBatchException);
    boolean gone = cause instanceof NoSuchFileException;
    failures
        .computeIfAbsent(download.partition, _ -> new LinkedHashMap<>())
        .merge(download.segment, failure, (known, _) -> known.damaged && !gone ? known : failure);
  }

  synchronized @Nullable String of(TopicIdPartition partition, Predicate<Uuid> isLive) {
    return failures.getOrDefault(partition, Map.of()).values().stream()
        .filter(failure -> isLive.test(failure.download.segment))
        .map(Failure::text)
        .findFirst()
        .orElse(null);
  }

  /// @return the retries that are due, to be run outside this monitor
  synchronized List<Runnable> expire() {
    long now = nanos.getAsLong();
    List<Runnable> retries = new ArrayList<>();
    for (Map<Uuid, Failure> bySegment : failures.values()) {
      bySegment.values().removeIf(failure -> !failure.damaged && now - failure.nanos > KEPT_NANOS);
      for (Map.Entry<Uuid, Failure> entry : bySegment.entrySet()) {
        Failure failure = entry.getValue();
        if (now - failure.nanos > KEPT_NANOS) {
          entry.setValue(new Failure(failure.download, now, failure.text, true));
          retries.add(failure.download.retry);
        }
      }
    }
    failures.values().removeIf(Map::isEmpty);
    return retries;
  }
}
