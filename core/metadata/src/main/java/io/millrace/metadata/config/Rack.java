package io.millrace.metadata.config;

import java.util.Collection;
import java.util.Objects;
import java.util.function.IntFunction;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/// A broker's location, from `broker.rack`: `eu/zone-a` is zone `zone-a` of region `eu`. A rack
/// without a slash is its own region.
///
/// @param zone empty if the rack names none
public record Rack(String region, String zone) {

  /// Null if the rack is missing or names no region. Such a broker never counts as a region.
  public static @Nullable Rack parse(@Nullable String rack) {
    if (rack == null) {
      return null;
    }
    // Racks are also written as paths: `/eu/zone-a`.
    String[] parts = (rack.startsWith("/") ? rack.substring(1) : rack).split("/", 2);
    return parts[0].isBlank()
        ? null
        : new Rack(parts[0].strip(), parts.length > 1 ? parts[1].strip() : "");
  }

  /// The region of a `broker.rack` value, or null.
  public static @Nullable String regionOf(@Nullable String rack) {
    Rack parsed = parse(rack);
    return parsed == null ? null : parsed.region;
  }

  /// The region of a broker; null if it has none or is not registered.
  public static @Nullable String regionOfBroker(@Nullable BrokerRegistration broker) {
    return broker == null ? null : regionOf(broker.rack().orElse(null));
  }

  /// The number of regions that these brokers are in. Allocates nothing.
  public static int countRegions(int[] brokers, IntFunction<@Nullable String> regionOf) {
    int count = 0;
    for (int i = 0; i < brokers.length; i++) {
      String region = regionOf.apply(brokers[i]);
      if (region != null) {
        int first = 0;
        while (first < i && !region.equals(regionOf.apply(brokers[first]))) {
          first++;
        }
        count += first == i ? 1 : 0;
      }
    }
    return count;
  }

  /// Whether a `broker.rack` value has the form `region/zone`.
  public static boolean hasZone(@Nullable String rack) {
    return parse(rack) instanceof Rack parsed && !parsed.zone.isEmpty();
  }

  /// Whether these `broker.rack` values name zones and several regions, and not only plain racks.
  public static boolean spanRegions(Collection<String> racks) {
    return racks.stream().anyMatch(Rack::hasZone)
        && racks.stream().map(Rack::regionOf).filter(Objects::nonNull).distinct().count() > 1;
  }
}
