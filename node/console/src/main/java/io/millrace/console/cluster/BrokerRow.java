package io.millrace.console.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A broker as tables show it. What only the broker itself can tell is missing where it does not.
record BrokerRow(
    int id,
    String host,
    @Nullable String rack,
    String state,
    boolean controller,
    int leads,
    int replicas,
    int notInSync,
    @Nullable List<Disk> disks,
    @Nullable Double in,
    @Nullable Double out) {

  /// @param fullIn ms until it is full at this pace; null where it does not grow
  record Disk(String dir, long used, long free, @Nullable Long fullIn) {}
}
