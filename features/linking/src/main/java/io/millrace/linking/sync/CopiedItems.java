package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.ApiJson;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.owner.LedgerRows;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import io.millrace.metadata.link.LinkedTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps a set of ACLs, quotas or group settings equal to the source's. The link removes only the
/// items that the ledger records as its copies.
///
/// A mirror also records its own items that equal the source's. Together with the copies, they are
/// the *baseline*: the items that both clusters had. A former primary compares itself with the
/// baseline once, so a removal in either cluster survives an outage.
///
/// @param <T> a record
record CopiedItems<T>(LinkHost host, Link link, Class<T> type, String table, Target<T> target) {
  private static final int ITEMS_PER_REQUEST = 500;

  /// The items of this cluster.
  interface Target<T> {
    boolean has(T item);

    /// Whether this cluster has the item, or another value in its place.
    default boolean isSet(T item) {
      return has(item);
    }

    /// Whether the link is responsible for the item, so that its absence at the source counts.
    default boolean isSelected(T item) {
      return true;
    }

    /// Whether the item grants a permission.
    default boolean grants(T item) {
      return false;
    }

    CompletableFuture<?> add(List<T> items);

    CompletableFuture<?> remove(List<T> items);
  }

  CompletableFuture<?> sync(List<T> wanted) {
    link.requireCurrent(host.image());
    return maybeCompareWithBaseline(wanted)
        .thenCompose(_ -> removeObsolete(new HashSet<>(wanted)))
        .thenCompose(_ -> setOwner(wanted.stream().filter(this::isOrphaned).toList(), link.name()))
        .thenCompose(_ -> recordUncopied(wanted))
        .thenCompose(_ ->
            Requests.inChunks(
                wanted.stream().filter(item -> !target.isSet(item) && !isRevoked(item)).toList(),
                ITEMS_PER_REQUEST,
                chunk -> setOwner(chunk, link.name()).thenCompose(_ -> target.add(chunk))));
  }

  private CompletableFuture<?> removeObsolete(Set<T> wanted) {
    return Requests.inChunks(
        CopiedTables.copies(host.image(), link.name(), table)
            .map(this::parse)
            .filter(item -> !wanted.contains(item))
            .toList(),
        ITEMS_PER_REQUEST,
        chunk ->
            target
                .remove(chunk.stream().filter(target::has).toList())
                .thenCompose(_ -> setOwner(chunk, null)));
  }

  private CompletableFuture<?> maybeCompareWithBaseline(List<T> wanted) {
    var comparisons = new LedgerRows(host, link, CopiedTables.COMPARISONS);
    String demotion =
        String.valueOf(
            link.topics(host.image()).values().stream()
                .mapToInt(LinkedTopic::sinceLeaderEpoch)
                .max()
                .orElse(0));
    if (!link.isFormerPrimary(host.image()) || demotion.equals(comparisons.get(table))) {
      return completedFuture(null);
    }
    return new GroupOwners(host, link)
        .askPeer(SyncOperations.BASELINE, new SyncOperations.TableName(link.name(), table))
        .thenCompose(remote -> {
          List<T> baseline =
              Stream.concat(remote.stream(), CopiedTables.baseline(host, link, table).stream())
                  .distinct()
                  .map(this::parse)
                  .filter(target::isSelected)
                  .toList();
          List<T> originals =
              Stream.concat(baseline.stream(), wanted.stream())
                  .distinct()
                  .filter(item -> target.has(item) && (owner(item) == null || isOrphaned(item)))
                  .toList();
          List<T> revoked =
              baseline.stream().filter(item -> target.grants(item) && !target.has(item)).toList();
          return CompletableFuture.allOf(
              setOwner(originals, link.name()),
              Requests.forAll(
                  revoked, item -> uncopied().put(ApiJson.write(item), CopiedTables.REVOKED)));
        })
        .thenCompose(_ -> comparisons.put(table, demotion));
  }

  private CompletableFuture<?> recordUncopied(List<T> wanted) {
    Map<String, String> rows = new TreeMap<>();
    for (T item : wanted) {
      if (target.has(item) && !link.name().equals(owner(item))) {
        rows.put(ApiJson.write(item), CopiedTables.SHARED);
      } else if (!target.has(item) && isRevoked(item)) {
        rows.put(ApiJson.write(item), CopiedTables.REVOKED);
      }
    }
    return uncopied().replaceAll(rows);
  }

  private boolean isRevoked(T item) {
    return CopiedTables.REVOKED.equals(uncopied().get(ApiJson.write(item)));
  }

  /// A copy whose link was deleted while it mirrored.
  private boolean isOrphaned(T item) {
    return owner(item) instanceof String owner
        && LinkStore.get(host.image(), Link.TABLE, owner) == null;
  }

  private @Nullable String owner(T item) {
    return LinkStore.get(host.image(), table, ApiJson.write(item));
  }

  private T parse(String json) {
    return ApiJson.read(type, json);
  }

  private LedgerRows uncopied() {
    return CopiedTables.uncopied(host, link, table);
  }

  private CompletableFuture<?> setOwner(List<T> items, @Nullable String owner) {
    return host.update(
        link,
        items.stream()
            .map(item -> LinkUpdate.of(Put.of(host.image(), table, ApiJson.write(item), owner)))
            .toList());
  }
}
