package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Finds the group filters that the link's ACLs do not cover. Without DESCRIBE on the cluster,
/// ListGroups omits unauthorized groups, so the link cannot name them.
///
/// Each filter is tried as a group id: only a wildcard or prefixed ACL authorizes `billing-*`.
public final class GroupPermissions {
  /// The source logs each denial.
  private static final long INTERVAL_NANOS = 60_000_000_000L;

  private long dueNanos = Long.MIN_VALUE;
  private List<String> warnings = List.of();

  public static CompletableFuture<List<String>> check(SourceGroups groups) {
    List<String> filters = groups.link().spec().groupsInclude();
    List<String> ids =
        (filters.isEmpty() ? List.of("*") : filters)
            .stream().filter(groups.link()::selectsGroup).distinct().toList();
    var brokers = groups.source().brokers().values();
    if (ids.isEmpty() || brokers.isEmpty()) {
      return completedFuture(List.of());
    }
    return groups
        .denied(brokers.iterator().next(), ids)
        .thenApply(denied ->
            denied.stream()
                .map(group ->
                    "Groups that match '"
                        + group
                        + "' may be missing: the link lacks DESCRIBE on that pattern at the source.")
                .toList());
  }

  CompletableFuture<?> maybeRefresh(SourceGroups groups) {
    return groups.host().nanos() < dueNanos
        ? completedFuture(null)
        : check(groups)
            .thenAccept(found -> {
              warnings = found;
              dueNanos = groups.host().nanos() + INTERVAL_NANOS;
            });
  }

  List<String> warnings() {
    return warnings;
  }
}
