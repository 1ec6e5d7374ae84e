package io.millrace.management.lag;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.group.Arrivals;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.coordination.group.GroupView;
import io.millrace.runtime.Clock;
import io.millrace.spi.management.Deadlines;
import io.millrace.spi.management.OperationRegistry;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.jspecify.annotations.Nullable;

/// Measures the lag of the groups that this broker coordinates. Clients decide how many there are,
/// so it reads live groups first, stops at a limit, and counts the rest. Confined to its loop.
public final class LagService {
  static final Operation<Query, LagSnapshot> OPERATION =
      Operation.internal("lag-snapshot/local", Query.class, new TypeReference<>() {});

  /// From the start of a request. Slower lookups continue, and serve the next request.
  private static final long ARRIVALS_TIMEOUT_NANOS = 1_800_000_000L;

  /// Selects groups as `GroupCoordinatorHost.list` does.
  record Query(List<String> groups, List<String> topics, boolean arrivals) {
    boolean selectsAll() {
      return groups.isEmpty() && topics.isEmpty();
    }
  }

  /// @param states the number of groups in each state, including omitted groups
  /// @param members by group, including groups without offsets, such as Connect's
  /// @param stopped the groups that have had members, and have none now
  /// @param lastCommitMs by group; 0 without offsets
  public record Measurement(
      LagSnapshot snapshot,
      Map<String, Long> states,
      Map<String, Integer> members,
      Set<String> stopped,
      Map<String, Long> lastCommitMs) {
    Measurement with(LagSnapshot extended) {
      return new Measurement(extended, states, members, stopped, lastCommitMs);
    }
  }

  private final GroupReports groups;
  private final LagLookups lookups;
  private final NextRecords nextRecords;
  private final Arrivals arrivals;
  private final Clock clock;
  private final long maxPartitions;
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
  private @Nullable CompletableFuture<Measurement> next;

  public LagService(
      GroupReports groups,
      LagLookups lookups,
      NextRecords nextRecords,
      Clock clock,
      long heapBytes) {
    this.groups = groups;
    this.lookups = lookups;
    this.nextRecords = nextRecords;
    this.arrivals = new Arrivals(lookups::firstSince);
    this.clock = clock;
    this.maxPartitions = Math.min(100_000, heapBytes / 4_096);
  }

  public void register(OperationRegistry registry) {
    registry.read(OPERATION, (_, query) -> read(query));
    nextRecords.register(registry);
  }

  /// All groups of this broker, with their next records.
  public CompletableFuture<Measurement> withNextRecords() {
    return measureAll().thenComposeAsync(it -> addNextRecords(it, true), groups.loop());
  }

  /// The same for some groups.
  public CompletableFuture<Measurement> withNextRecords(Set<String> named) {
    return measure(named, Set.of())
        .thenComposeAsync(it -> addNextRecords(it, false), groups.loop());
  }

  /// All groups of this broker, with their next records and the arrival times of those.
  public CompletableFuture<Measurement> withArrivals(long toleranceMs) {
    long startNanos = clock.nanos();
    return withNextRecords()
        .thenCompose(it -> addArrivals(it.snapshot, startNanos, toleranceMs).thenApply(it::with));
  }

  private CompletableFuture<Measurement> addNextRecords(Measurement measured, boolean all) {
    return nextRecords.addTo(measured.snapshot, all).thenApply(measured::with);
  }

  private CompletableFuture<LagSnapshot> read(Query query) {
    long toleranceMs = Arrivals.INTERACTIVE_TOLERANCE_MS;
    if (!query.selectsAll()) {
      return measure(Set.copyOf(query.groups), Set.copyOf(query.topics))
          .thenCompose(it ->
              query.arrivals ? addNextRecords(it, false) : CompletableFuture.completedFuture(it))
          .thenApply(it -> arrivals.addTo(it.snapshot, toleranceMs));
    }
    return (query.arrivals ? withArrivals(toleranceMs) : measureAll())
        .thenApply(Measurement::snapshot);
  }

  /// One measurement runs at a time. Callers that arrive meanwhile share the next one, so that each
  /// sees the commits before its call.
  private CompletableFuture<Measurement> measureAll() {
    if (next == null) {
      next =
          last.handleAsync(
                  (_, _) -> {
                    next = null;
                    return measure(Set.of(), Set.of());
                  },
                  groups.loop())
              .thenCompose(started -> started);
      last = next.thenRun(() -> {});
    }
    return next;
  }

  private CompletableFuture<LagSnapshot> addArrivals(
      LagSnapshot all, long startNanos, long toleranceMs) {
    CompletableFuture<Void> updated = arrivals.update(all, clock.wallMs(), toleranceMs);
    long remainingMs = Math.max(0, startNanos + ARRIVALS_TIMEOUT_NANOS - clock.nanos()) / 1_000_000;
    return Deadlines.run(groups.loop(), (int) remainingMs, () -> updated)
        .handle((_, _) -> arrivals.addTo(all, toleranceMs));
  }

  private CompletableFuture<Measurement> measure(Set<String> named, Set<String> topics) {
    return groups
        .list(named, topics)
        .thenCompose(listing ->
            groups
                .read(listing.groups(), maxPartitions)
                .thenCompose(views -> measure(listing, views)));
  }

  private CompletableFuture<Measurement> measure(
      GroupReports.Listing listing, List<GroupView> views) {
    int omitted = listing.groups().size() - views.size();
    boolean complete = omitted == 0 && listing.unavailableShards() == 0;
    Map<String, Long> states =
        listing.groups().stream()
            .collect(Collectors.groupingBy(it -> it.listing().groupState(), Collectors.counting()));
    Map<String, Integer> members = new LinkedHashMap<>();
    views.forEach(it -> members.put(it.id(), it.members()));
    Set<String> stopped =
        views.stream()
            .filter(it -> it.members() == 0 && !it.protocol().isEmpty())
            .map(GroupView::id)
            .collect(Collectors.toSet());
    Map<String, Long> lastCommitMs = new HashMap<>();
    listing.groups().stream()
        .filter(it -> members.containsKey(it.listing().groupId()))
        .forEach(it -> lastCommitMs.put(it.listing().groupId(), it.lastCommitMs()));
    List<GroupSnapshot> consumers =
        views.stream().filter(GroupReports::commitsOffsets).map(LagService::snapshot).toList();
    return lookups
        .snapshot(groups.nodeId(), consumers, complete, omitted)
        .thenApply(snapshot -> new Measurement(snapshot, states, members, stopped, lastCommitMs));
  }

  private static GroupSnapshot snapshot(GroupView group) {
    var members =
        group.memberList().stream()
            .map(it -> new GroupSnapshot.Member(it.id(), it.client(), it.host(), it.assigned()))
            .toList();
    return new GroupSnapshot(
        group.id(),
        GroupType.parse(group.type()),
        GroupState.parse(group.state()),
        "",
        members,
        group.offsets());
  }
}
