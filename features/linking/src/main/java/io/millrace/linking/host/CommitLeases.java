package io.millrace.linking.host;

import io.millrace.linking.partition.LinkConstraints;
import io.millrace.linking.state.Link;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.spi.CommitFence;
import java.util.Collections;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.image.MetadataImage;

/// Until when this broker's coordinators may commit offsets and transactions for leased topics. Any
/// thread.
public final class CommitLeases implements CommitFence {
  private record Held(Map<String, Long> endNanos, LongSupplier nanos) {}

  private volatile Held held = new Held(Map.of(), () -> 0);

  /// @param endNanos by the key of the lease, on the given clock
  public void publish(Map<String, Long> endNanos, LongSupplier nanos) {
    held = new Held(Map.copyOf(endNanos), nanos);
  }

  /// False in a cluster without leases.
  @Override
  public boolean isActive(MetadataImage image) {
    Held current = held;
    return !TableRegistry.LEASED.isEmpty(image)
        && (current.endNanos.isEmpty()
            || current.nanos.getAsLong() >= Collections.min(current.endNanos.values()));
  }

  @Override
  public boolean fences(MetadataImage image, String topic) {
    Held current = held;
    return isActive(image)
        && LinkConstraints.lease(image, topic) instanceof String lease
        && current.nanos.getAsLong() >= current.endNanos.getOrDefault(lease, Long.MIN_VALUE);
  }

  @Override
  public boolean hasMoved(MetadataImage image, String group, String topic) {
    return Link.hasMoved(image, group, topic);
  }
}
