package io.millrace.server.api.offload;

import io.millrace.network.request.message.Placement;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;

/// Decides whether a WriteTxnMarkers request may stay on its connection's loop. Thread-safe.
///
/// A request never overtakes one that has left for a service loop, because an overtaken marker
/// could end the next transaction of a producer that keeps its epoch.
final class MarkerPlacement {
  private static final int MAX_INLINE_PARTITIONS = 20;

  private final Predicate<TopicPartition> hasSlowDisk;
  private final AtomicInteger queued = new AtomicInteger();

  MarkerPlacement(Predicate<TopicPartition> hasSlowDisk) {
    this.hasSlowDisk = hasSlowDisk;
  }

  Placement of(WriteTxnMarkersRequestData request) {
    return queued.get() == 0 && isShort(request) ? Placement.INLINE : Placement.PIPELINED;
  }

  private boolean isShort(WriteTxnMarkersRequestData request) {
    int partitions = 0;
    for (var marker : request.markers()) {
      for (var topic : marker.topics()) {
        for (int index : topic.partitionIndexes()) {
          if (++partitions > MAX_INLINE_PARTITIONS
              || hasSlowDisk.test(new TopicPartition(topic.name(), index))) {
            return false;
          }
        }
      }
    }
    return true;
  }

  /// The executor for a request that leaves its connection's loop.
  Executor queueOn(Executor serviceLoop) {
    return work -> {
      queued.incrementAndGet();
      serviceLoop.execute(() -> {
        try {
          work.run();
        } finally {
          queued.decrementAndGet();
        }
      });
    };
  }
}
