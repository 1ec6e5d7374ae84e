package io.millrace.admin.api;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The reports of all brokers. Each registered broker is in exactly one of the two maps.
///
/// @param brokers reports by broker id
/// @param unavailable why a report is missing, by broker id
public record ClusterReport<T>(
    SortedMap<Integer, T> brokers, SortedMap<Integer, String> unavailable) {
  /// The reason for a broker that is not running.
  public static final String FENCED = "the broker is fenced";

  /// The reason for a broker of an earlier release.
  public static final String UNSUPPORTED = "the broker does not support this operation";

  public static <T> ClusterReport<T> of(int broker, T report) {
    return new ClusterReport<>(new TreeMap<>(Map.of(broker, report)), new TreeMap<>());
  }

  public boolean coversRunningBrokers() {
    return unavailable.values().stream().allMatch(FENCED::equals);
  }

  public <U> ClusterReport<U> map(Function<T, U> mapper) {
    SortedMap<Integer, U> mapped = new TreeMap<>();
    brokers.forEach((id, report) -> mapped.put(id, mapper.apply(report)));
    return new ClusterReport<>(mapped, unavailable);
  }

  public ClusterReport<T> mapReasons(UnaryOperator<String> mapper) {
    SortedMap<Integer, String> mapped = new TreeMap<>(unavailable);
    mapped.replaceAll((_, reason) -> mapper.apply(reason));
    return new ClusterReport<>(brokers, mapped);
  }
}
