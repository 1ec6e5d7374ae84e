package io.millrace.tiering.read;

import io.millrace.tiering.store.Completion;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/// Partitions whose downloads have failed within the last minute. A monitor.
///
/// A download that succeeds clears nothing: it may be of another segment than the missing one.
final class ReadFailures {

  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Failure(long nanos, String text) {}

  private final LongSupplier nanos;
  private final Map<TopicIdPartition, Failure> last = new LinkedHashMap<>();

  ReadFailures(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Notes the failure of a download, and hands each outcome on.
  <T> Completion<T> noted(TopicIdPartition partition, Completion<T> then) {
    return Completion.of(
        then::onDone,
        failure -> {
          note(partition, "cannot read a remote segment: " + failure.getMessage());
          then.onFailed(failure);
        });
  }

  private synchronized void note(TopicIdPartition partition, String text) {
    last.put(partition, new Failure(nanos.getAsLong(), text));
  }

  synchronized @Nullable String of(TopicIdPartition partition) {
    Failure failure = last.get(partition);
    return failure == null ? null : failure.text;
  }

  synchronized void dropOld() {
    last.values().removeIf(failure -> nanos.getAsLong() - failure.nanos > KEPT_NANOS);
  }
}
