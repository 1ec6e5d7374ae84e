package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.owner.LedgerRows;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.CopiedTables.Reason;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
record CopiedItems<T>(LinkHost host, Link link, CopiedTables<T> tables, Target<T> target) {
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
        tables.owners().keys(host.image(), link.name()).stream()
            .filter(item -> !wanted.contains(item))
            .toList(),
        ITEMS_PER_REQUEST,
        chunk ->
            target
                .remove(chunk.stream().filter(target::has).toList())
                .thenCompose(_ -> setOwner(chunk, null)));
  }

  private CompletableFuture<?> maybeCompareWithBaseline(List<T> wanted) {
    var comparisons = comparisons(link.name());
    String table = tables.copied().tableName();
    int demotion =
        link.topics(host.image()).values().stream()
            .mapToInt(LinkedTopic::sinceLeaderEpoch)
            .max()
            .orElse(0);
    if (!link.isFormerPrimary(host.image())
        || comparisons.contains(host.image(), table, demotion)) {
      return completedFuture(null);
    }
    return new GroupOwners(host, link)
        .askPeer(SyncOperations.BASELINE, new SyncOperations.TableName(link.name(), table))
        .thenCompose(remote -> {
          List<T> baseline =
              Stream.concat(remote.stream(), tables.baseline(host.image(), link.name()).stream())
                  .distinct()
                  .map(tables.items()::decode)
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
              Requests.forAll(revoked, item -> uncopied().put(item, Reason.REVOKED)));
        })
        .thenCompose(_ -> new LedgerRows<>(host, link, comparisons).put(table, demotion));
  }

  /// By table: the leader epoch of the last demotion after which the baseline was compared.
  private static MetadataTable<String, Integer> comparisons(String link) {
    return MetadataTable.of(TableRegistry.BASELINE_COMPARISONS, Codec.STRING, Codec.INT)
        .within(link);
  }

  private CompletableFuture<?> recordUncopied(List<T> wanted) {
    Map<T, Reason> rows = new HashMap<>();
    for (T item : wanted) {
      if (target.has(item) && !link.name().equals(owner(item))) {
        rows.put(item, Reason.SHARED);
      } else if (!target.has(item) && isRevoked(item)) {
        rows.put(item, Reason.REVOKED);
      }
    }
    return uncopied().replaceAll(rows);
  }

  private boolean isRevoked(T item) {
    return uncopied().get(item) == Reason.REVOKED;
  }

  /// A copy whose link was deleted while it mirrored.
  private boolean isOrphaned(T item) {
    return owner(item) instanceof String owner && !Link.TABLE.contains(host.image(), owner);
  }

  private @Nullable String owner(T item) {
    return tables.owners().get(host.image(), item);
  }

  private LedgerRows<T, Reason> uncopied() {
    return new LedgerRows<>(host, link, tables.uncopied(link.name()));
  }

  private CompletableFuture<?> setOwner(List<T> items, @Nullable String owner) {
    return host.update(
        link,
        items.stream()
            .map(item -> LinkUpdate.of(tables.owners().put(host.image(), item, owner)))
            .toList());
  }
}
