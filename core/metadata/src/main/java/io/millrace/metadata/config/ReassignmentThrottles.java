package io.millrace.metadata.config;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// The value of the topic setting [#KEY]: a rate for each replica that a reassignment adds.
///
/// Kafka's throttle settings are shared by all reassignments and by the operator, so nothing tells
/// when they may be removed. An entry here belongs to one new replica. Brokers apply it only while
/// that replica is being added, and the controller removes it afterwards.
///
/// Entries are `PARTITION:BROKER:RATE`, or `PARTITION:BROKER` for [#BROKER_RATES]. The last entry
/// of a replica counts, so concurrent clients can append without reading the value.
///
/// @param rates in bytes per second
public record ReassignmentThrottles(SortedMap<NewReplica, Long> rates) {

  /// Links, backups and restores recognize Kafka's throttles by the same suffix, and omit them.
  public static final String KEY = "reassignment.replication.throttled.replicas";

  /// The replica is limited by the brokers' `*.replication.throttled.rate`.
  public static final long BROKER_RATES = -1;

  public static final ReassignmentThrottles NONE =
      new ReassignmentThrottles(Collections.emptySortedMap());

  private static final Pattern ENTRY = Pattern.compile("(\\d+):(\\d+)(?::(\\d+))?");

  public record NewReplica(int partition, int broker) implements Comparable<NewReplica> {
    private static final Comparator<NewReplica> ORDER =
        Comparator.comparingInt(NewReplica::partition).thenComparingInt(NewReplica::broker);

    /// @param state of the replica's partition; null if that does not exist
    public boolean isBeingAdded(@Nullable PartitionRegistration state) {
      return state != null && Replicas.contains(state.addingReplicas, broker);
    }

    @Override
    public int compareTo(NewReplica other) {
      return ORDER.compare(this, other);
    }
  }

  /// The same rate for all these replicas.
  public static ReassignmentThrottles of(Collection<NewReplica> replicas, long rate) {
    SortedMap<NewReplica, Long> rates = new TreeMap<>();
    replicas.forEach(replica -> rates.put(replica, rate));
    return new ReassignmentThrottles(rates);
  }

  /// @throws ConfigException if an entry is malformed
  public static ReassignmentThrottles parse(@Nullable String value) {
    if (value == null) {
      return NONE;
    }
    SortedMap<NewReplica, Long> rates = new TreeMap<>();
    for (String text : value.split(",", -1)) {
      Matcher entry = ENTRY.matcher(text.strip());
      try {
        if (entry.matches()) {
          rates.put(
              new NewReplica(Integer.parseInt(entry.group(1)), Integer.parseInt(entry.group(2))),
              entry.group(3) == null ? BROKER_RATES : Long.parseLong(entry.group(3)));
        } else if (!text.isBlank()) {
          throw new ConfigException(KEY, text, "expected PARTITION:BROKER:BYTES_PER_SECOND");
        }
      } catch (NumberFormatException _) {
        throw new ConfigException(KEY, text, "a number is too large");
      }
    }
    return new ReassignmentThrottles(rates);
  }

  static ConfigDef define(ConfigDef into) {
    return into.defineInternal(
        KEY,
        ConfigDef.Type.LIST,
        List.of(),
        (_, entries) -> parse(ConfigDef.convertToString(entries, ConfigDef.Type.LIST)),
        ConfigDef.Importance.LOW,
        "The throttles of running reassignments, as PARTITION:BROKER:BYTES_PER_SECOND.");
  }

  /// Null if the replica has no throttle.
  public @Nullable Long rate(int partition, int broker) {
    return rates.get(new NewReplica(partition, broker));
  }

  public ReassignmentThrottles without(Set<NewReplica> replicas) {
    SortedMap<NewReplica, Long> left = new TreeMap<>(rates);
    replicas.forEach(left::remove);
    return new ReassignmentThrottles(left);
  }

  /// The stored form; null if there is no entry.
  public @Nullable String value() {
    return rates.isEmpty()
        ? null
        : rates.entrySet().stream()
            .map(it ->
                it.getKey().partition
                    + ":"
                    + it.getKey().broker
                    + (it.getValue() == BROKER_RATES ? "" : ":" + it.getValue()))
            .collect(Collectors.joining(","));
  }
}
