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
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/// Failed downloads, at most one per segment. A monitor.
///
/// A failure expires after a minute, unless it showed damage. No listing would find that again, so
/// the download is repeated every minute until it succeeds or the object is gone.
final class ReadFailures {

  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// @param part identifies the index or byte range within the segment
  record Download(TopicIdPartition partition, Uuid segment, String part, Runnable retry) {}

  private record Failure(Download download, long nanos, IOException cause) {
    boolean damaged() {
      return cause instanceof DamagedObjectException || cause instanceof DamagedBatchException;
    }

    boolean gone() {
      return cause instanceof NoSuchFileException;
    }
  }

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
    var failure = new Failure(download, nanos.getAsLong(), cause);
    failures
        .computeIfAbsent(download.partition, _ -> new LinkedHashMap<>())
        .merge(
            download.segment,
            failure,
            (known, _) -> known.damaged() && !failure.gone() ? known : failure);
  }

  /// The reasons by segment id.
  synchronized Map<Uuid, String> of(TopicIdPartition partition) {
    Map<Uuid, String> reasons = new LinkedHashMap<>();
    failures
        .getOrDefault(partition, Map.of())
        .forEach((id, failure) -> reasons.put(id, String.valueOf(failure.cause.getMessage())));
    return reasons;
  }

  synchronized boolean isLost(TopicIdPartition partition, Uuid segment) {
    return failures.getOrDefault(partition, Map.of()).get(segment) instanceof Failure failure
        && (failure.damaged() || failure.gone());
  }

  /// @return the retries that are due, to be run outside this monitor
  synchronized List<Runnable> expire() {
    long now = nanos.getAsLong();
    List<Runnable> retries = new ArrayList<>();
    for (Map<Uuid, Failure> bySegment : failures.values()) {
      bySegment
          .values()
          .removeIf(failure -> !failure.damaged() && now - failure.nanos > KEPT_NANOS);
      for (Map.Entry<Uuid, Failure> entry : bySegment.entrySet()) {
        Failure failure = entry.getValue();
        if (now - failure.nanos > KEPT_NANOS) {
          entry.setValue(new Failure(failure.download, now, failure.cause));
          retries.add(failure.download.retry);
        }
      }
    }
    failures.values().removeIf(Map::isEmpty);
    return retries;
  }
}
