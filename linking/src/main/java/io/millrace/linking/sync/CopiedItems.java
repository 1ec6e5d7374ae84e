package io.millrace.linking.sync;

import io.millrace.admin.api.ApiJson;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps a set of ACLs or quotas equal to the source's. The link records what it has added, and
/// removes nothing else. A former primary also records its originals of the source's items, or a
/// failback would restore revoked permissions.
///
/// @param <T> a record
record CopiedItems<T>(LinkHost host, Link link, Class<T> type, String table) {
  private static final int ITEMS_PER_REQUEST = 500;

  /// @param exists whether this cluster has the item, or one of its own in its place
  CompletableFuture<?> sync(
      List<T> wanted,
      Predicate<T> exists,
      Function<List<T>, CompletableFuture<?>> add,
      Function<List<T>, CompletableFuture<?>> remove) {
    Set<T> kept = new HashSet<>(wanted);
    List<T> obsolete =
        LinkStore.table(host.image(), table).entrySet().stream()
            .filter(entry -> entry.getValue().equals(link.name()))
            .map(entry -> ApiJson.read(type, entry.getKey()))
            .filter(item -> !kept.contains(item))
            .toList();
    link.requireCurrent(host.image());
    return Requests.inChunks(
            obsolete,
            ITEMS_PER_REQUEST,
            chunk -> remove.apply(chunk).thenCompose(_ -> setOwner(chunk, null)))
        .thenCompose(_ -> setOwner(adopted(wanted, exists), link.name()))
        .thenCompose(_ ->
            Requests.inChunks(
                wanted.stream().filter(exists.negate()).toList(),
                ITEMS_PER_REQUEST,
                chunk -> setOwner(chunk, link.name()).thenCompose(_ -> add.apply(chunk))));
  }

  /// A former primary's originals, and the copies of a link that was deleted while it mirrored.
  private List<T> adopted(List<T> wanted, Predicate<T> exists) {
    boolean formerPrimary = link.isFormerPrimary(host.image());
    return wanted.stream()
        .filter(exists)
        .filter(item ->
            LinkStore.get(host.image(), table, ApiJson.write(item)) instanceof String owner
                ? LinkStore.get(host.image(), Link.TABLE, owner) == null
                : formerPrimary)
        .toList();
  }

  private CompletableFuture<?> setOwner(List<T> items, @Nullable String owner) {
    return host.update(
        link,
        items.stream()
            .map(item -> LinkUpdate.of(Put.of(host.image(), table, ApiJson.write(item), owner)))
            .toList());
  }
}
