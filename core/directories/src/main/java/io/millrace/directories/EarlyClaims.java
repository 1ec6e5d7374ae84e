package io.millrace.directories;

import io.millrace.runtime.EventLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/// Flushes the logs that were just opened or created, so that they have the journal's claims before
/// their first write. Logs that arrive together share a sync of the volume. Belongs to the
/// journal's loop.
final class EarlyClaims {

  /// Claims are four files per log. In a larger directory most logs are idle, and get theirs with
  /// the first write.
  static final int MAX_LOGS = 4096;

  /// A batch ends when no log has arrived for so long.
  private static final long GATHER_NANOS = 20_000_000;

  private final EventLoop loop;
  private final FlushQueue flushes;
  private final Set<TopicPartition> batch = new LinkedHashSet<>();

  EarlyClaims(EventLoop loop, FlushQueue flushes) {
    this.loop = loop;
    this.flushes = flushes;
  }

  void add(TopicPartition partition) {
    if (batch.add(partition) && batch.size() == 1) {
      awaitMore();
    }
  }

  private void awaitMore() {
    int size = batch.size();
    loop.schedule(
        GATHER_NANOS,
        () -> {
          if (batch.size() > size && batch.size() < MAX_LOGS) {
            awaitMore();
          } else {
            flushes.requestInBackground(List.copyOf(batch));
            batch.clear();
          }
        });
  }
}
