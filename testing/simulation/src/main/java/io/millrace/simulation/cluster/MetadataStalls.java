package io.millrace.simulation.cluster;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.image.MetadataImage;

/// Observes when the metadata of each node stops advancing.
public final class MetadataStalls {
  /// An idle controller writes a record every 500 ms.
  private static final long STALL_NANOS = 800_000_000L;

  private record Update(long offset, long nanos) {}

  private final Map<String, Update> updates = new TreeMap<>();
  private final Map<String, Long> lastStalledNanos = new TreeMap<>();

  public void observe(String host, MetadataImage image, long nowNanos) {
    Update last = updates.get(host);
    if (last == null || last.offset != image.offset()) {
      updates.put(host, new Update(image.offset(), nowNanos));
    } else if (nowNanos - last.nanos > STALL_NANOS) {
      lastStalledNanos.put(host, nowNanos);
    }
  }

  public boolean hasStalledSince(String host, long sinceNanos) {
    return lastStalledNanos.getOrDefault(host, Long.MIN_VALUE) >= sinceNanos;
  }
}
