package io.millrace.replication.region;

import io.millrace.replication.fetcher.FetcherHost;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Chooses the next hop to a broker: the broker itself, or a third region if it does not respond.
/// Thread-safe.
public final class RegionRoutes {
  private final FetcherHost host;
  private final IntFunction<@Nullable String> regionOf;
  private final List<IntConsumer> listeners = new CopyOnWriteArrayList<>();
  private final AtomicLong sequence = new AtomicLong();

  // Together, the unfenced brokers of other regions.
  private volatile List<Integer> responsive = List.of();
  private volatile List<Integer> unresponsive = List.of();

  RegionRoutes(FetcherHost host, IntFunction<@Nullable String> regionOf) {
    this.host = host;
    this.regionOf = regionOf;
  }

  /// On the loop of the links.
  void update(Map<Integer, RegionLink> unfenced) {
    List<Integer> before = responsive;
    responsive =
        unfenced.entrySet().stream()
            .filter(it -> it.getValue().responds())
            .map(Map.Entry::getKey)
            .toList();
    unresponsive = unfenced.keySet().stream().filter(id -> !responsive.contains(id)).toList();
    for (int broker : before) {
      if (!responsive.contains(broker)) {
        listeners.forEach(listener -> listener.accept(broker));
      }
    }
  }

  /// The listener gets each broker that stops responding or is fenced.
  void onRouteLost(IntConsumer listener) {
    listeners.add(listener);
  }

  boolean isResponsive(int broker) {
    return responsive.contains(broker);
  }

  int nextHop(int target) {
    if (unresponsive.contains(target)) {
      for (int relay : responsive) {
        if (!Objects.equals(regionOf.apply(relay), regionOf.apply(target))) {
          return relay;
        }
      }
    }
    return target;
  }

  /// Null for a broker without a region, to which nothing is relayed.
  @Nullable RouteTag nextTag(int target) {
    return regionOf.apply(target) == null
        ? null
        : new RouteTag(target, host.brokerId(), host.brokerEpoch(), sequence.incrementAndGet());
  }
}
