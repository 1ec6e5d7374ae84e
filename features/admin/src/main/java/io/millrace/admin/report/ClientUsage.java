package io.millrace.admin.report;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.millrace.runtime.Application;
import io.millrace.runtime.ClientCounts;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// One application's use of one or more brokers.

public record ClientUsage(
    String principal,
    @JsonPropertyDescription("With * for instance numbers.") String clientId,
    @JsonPropertyDescription("Set only for anonymous clients with a default id.") String address,
    @JsonPropertyDescription("A sample of up to 8.") List<String> addresses,
    List<String> software,
    int connections,
    ClientCounts total,
    @JsonPropertyDescription("Measured over the last 10 to 20 seconds.") ClientCounts perMinute,
    @JsonPropertyDescription("Heap for the state that it created, by budget.")
        Map<String, Long> stateBytes) {
  private static final int MAX_SAMPLES = 8;

  public Application application() {
    return new Application(principal, clientId, address);
  }

  public double perSecond(ToLongFunction<ClientCounts> count) {
    return count.applyAsLong(perMinute) / 60.0;
  }

  /// 100 is one whole loop.
  public double loopPercent() {
    return perSecond(ClientCounts::loopNanos) / 1e7;
  }

  public long totalStateBytes() {
    return stateBytes.values().stream().mapToLong(Long::longValue).sum();
  }

  boolean matches(String text) {
    String wanted = text.toLowerCase(Locale.ROOT);
    return Stream.of(List.of(principal, clientId), addresses, software)
            .flatMap(List::stream)
            .anyMatch(it -> it.toLowerCase(Locale.ROOT).contains(wanted))
        || Application.of(principal, text).clientId().equals(clientId);
  }

  ClientUsage plus(ClientUsage other) {
    Map<String, Long> state = new TreeMap<>(stateBytes);
    other.stateBytes.forEach((budget, bytes) -> state.merge(budget, bytes, Long::sum));
    return new ClientUsage(
        principal,
        clientId,
        address,
        union(addresses, other.addresses),
        union(software, other.software),
        connections + other.connections,
        total.plus(other.total),
        perMinute.plus(other.perMinute),
        state);
  }

  private static List<String> union(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().limit(MAX_SAMPLES).toList();
  }
}
