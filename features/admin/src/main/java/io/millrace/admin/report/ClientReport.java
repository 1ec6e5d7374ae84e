package io.millrace.admin.report;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.runtime.Application;
import io.millrace.runtime.ClientCounts;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/// The applications of a broker or cluster, in the requested order.
///
/// @param truncated whether more than [#MAX_APPLICATIONS] have matched

public record ClientReport(List<ClientUsage> applications, boolean truncated) {
  public static final int MAX_APPLICATIONS = 500;
  public static final String SORT_KEYS =
      "time, requests, bytes, errors, connections, commits, producers, state or name";

  public static final Operation<Request, ClusterReport<ClientReport>> OPERATION =
      Operation.status(
          "clients",
          "Connections, requests, loop time and state by application; up to 500 per broker.",
          Request.class,
          new TypeReference<>() {});

  public record Request(
      @JsonPropertyDescription("One of " + SORT_KEYS + ". Default: time.") @Nullable String sort,
      @JsonPropertyDescription("Part of a principal, client id, address or software name.")
          @Nullable String filter) {
    public Request {
      var _ = order(sort);
    }
  }

  /// Adds up the parts of each application, then filters and sorts.
  public static ClientReport of(List<ClientUsage> parts, Request request) {
    Map<Application, ClientUsage> sums = new LinkedHashMap<>();
    parts.forEach(part -> sums.merge(part.application(), part, ClientUsage::plus));
    String filter = Objects.requireNonNullElse(request.filter, "");
    List<ClientUsage> rows =
        sums.values().stream()
            .filter(it -> it.matches(filter))
            .sorted(order(request.sort).thenComparing(ClientUsage::clientId))
            .toList();
    return new ClientReport(
        rows.stream().limit(MAX_APPLICATIONS).toList(), rows.size() > MAX_APPLICATIONS);
  }

  public static ClientReport merge(ClusterReport<ClientReport> cluster, @Nullable String sort) {
    Collection<ClientReport> parts = cluster.brokers().values();
    ClientReport sum =
        of(
            parts.stream().flatMap(it -> it.applications.stream()).toList(),
            new Request(sort, null));
    return new ClientReport(
        sum.applications, sum.truncated || parts.stream().anyMatch(ClientReport::truncated));
  }

  private static Comparator<ClientUsage> order(@Nullable String key) {
    return switch (Objects.requireNonNullElse(key, "time")) {
      case "time" -> busiest(ClientCounts::loopNanos);
      case "requests" -> busiest(ClientCounts::requests);
      case "bytes" -> busiest(it -> it.bytesIn() + it.bytesOut());
      case "errors" -> busiest(ClientCounts::errors);
      case "commits" -> busiest(ClientCounts::commits);
      case "producers" -> busiest(ClientCounts::producers);
      case "connections" -> Comparator.comparingInt(ClientUsage::connections).reversed();
      case "state" -> Comparator.comparingLong(ClientUsage::totalStateBytes).reversed();
      case "name" -> Comparator.comparing(ClientUsage::clientId);
      default -> throw new InvalidRequestException("Sort by " + SORT_KEYS + ".");
    };
  }

  private static Comparator<ClientUsage> busiest(ToLongFunction<ClientCounts> count) {
    return Comparator.comparingLong((ClientUsage it) -> count.applyAsLong(it.perMinute()))
        .thenComparingLong(it -> count.applyAsLong(it.total()))
        .reversed();
  }
}
