package io.millrace.config;

import io.millrace.admin.balance.Goals;
import io.millrace.metadata.config.RegionSettings;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.image.MetadataImage;

/// The `balancer.*` settings, which Kafka does not have. [SettingCatalog] describes them.
///
/// @param leaderRegion this node's static `preferred.leader.region`; empty for none
public record BalancerSettings(
    Mode mode,
    long repairAfterMs,
    int movesPerBroker,
    long bytesPerBroker,
    long calmMs,
    long intervalMs,
    int fullPercent,
    String leaderRegion) {

  public static final String MODE = "balancer.mode";
  public static final String REPAIR_AFTER = "balancer.repair.after.ms";
  public static final String MOVES = "balancer.moves";
  public static final String BYTES = "balancer.moves.bytes";
  public static final String CALM = "balancer.calm.ms";
  public static final String INTERVAL = "balancer.interval.ms";
  public static final String FULL = "balancer.disk.full.percent";

  /// The settings that can change at run time, as defaults for all brokers.
  public static final List<String> DYNAMIC = List.of(MODE, REPAIR_AFTER);

  private static final long DEFAULT_REPAIR_AFTER_MS = 900_000;
  private static final int DEFAULT_MOVES = 2;
  private static final long DEFAULT_CALM_MS = 60_000;
  private static final long DEFAULT_INTERVAL_MS = 60_000;

  /// What the active controller does.
  public enum Mode {
    OFF,
    /// Logs the moves that would balance the cluster.
    ADVISE,
    /// Replaces lost replicas.
    REPAIR,
    /// Replaces lost replicas, and then balances the cluster.
    AUTOMATIC;

    public boolean repairs() {
      return this == REPAIR || this == AUTOMATIC;
    }

    public boolean plansBalance() {
      return this == ADVISE || this == AUTOMATIC;
    }
  }

  /// Reads a node's properties.
  ///
  /// @throws IllegalArgumentException naming the key with an invalid value
  public static BalancerSettings of(Map<String, ?> properties) {
    return new BalancerSettings(
        mode(properties.get(MODE)),
        number(properties, REPAIR_AFTER, DEFAULT_REPAIR_AFTER_MS, 0, Integer.MAX_VALUE),
        (int) number(properties, MOVES, DEFAULT_MOVES, 1, 1_000),
        number(properties, BYTES, Long.MAX_VALUE, 0, Long.MAX_VALUE),
        number(properties, CALM, DEFAULT_CALM_MS, 0, Integer.MAX_VALUE),
        number(properties, INTERVAL, DEFAULT_INTERVAL_MS, 1_000, Integer.MAX_VALUE),
        (int) number(properties, FULL, Goals.DEFAULT_FULL_PERCENT, 1, 100),
        Objects.toString(RegionSettings.of(properties).preferredLeaderRegion(), ""));
  }

  /// A node's valid properties under the cluster's dynamic defaults. Kafka and earlier releases may
  /// have stored an invalid default, perhaps a mistyped pause, so that turns the balancer off.
  public static BalancerSettings of(Map<String, ?> properties, Map<String, String> cluster) {
    Map<String, Object> merged = new HashMap<>(properties);
    DYNAMIC.stream().filter(cluster::containsKey).forEach(key -> merged.put(key, cluster.get(key)));
    try {
      return of(merged);
    } catch (IllegalArgumentException _) {
      merged.keySet().removeAll(DYNAMIC);
      return of(merged);
    }
  }

  /// How many repairs a broker supplies at a time. A lost broker's few peers supply all of them, to
  /// a whole rack, and sending costs far less than appending.
  public int repairsPerLeader() {
    return 3 * movesPerBroker;
  }

  /// The preferred leader region of each topic that has one, by topic name.
  public Map<String, String> leaderRegions(MetadataImage image) {
    Map<String, String> defaults = Map.of(RegionSettings.PREFERRED_LEADER_REGION, leaderRegion);
    Map<String, String> regions = new TreeMap<>();
    for (String topic : image.topics().topicsByName().keySet()) {
      String region =
          RegionSettings.ofTopic(image.configs(), topic, defaults).preferredLeaderRegion();
      if (region != null) {
        regions.put(topic, region);
      }
    }
    return regions;
  }

  private static Mode mode(@org.jspecify.annotations.Nullable Object value) {
    if (value == null) {
      return Mode.OFF;
    }
    Optional<Mode> named =
        Arrays.stream(Mode.values())
            .filter(mode -> mode.name().equalsIgnoreCase(value.toString().strip()))
            .findFirst();
    return named.orElseThrow(() ->
        new IllegalArgumentException(
            MODE
                + " must be one of "
                + Arrays.stream(Mode.values())
                    .map(mode -> mode.name().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(", "))));
  }

  private static long number(
      Map<String, ?> properties, String key, long unset, long least, long most) {
    Object value = properties.get(key);
    if (value == null) {
      return unset;
    }
    try {
      long number = Long.parseLong(value.toString().strip());
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException _) {
      // Said below.
    }
    throw new IllegalArgumentException(key + " must be a number from " + least + " to " + most);
  }
}
