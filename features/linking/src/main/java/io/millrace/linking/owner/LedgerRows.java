package io.millrace.linking.owner;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One link's rows in a table of the ledger, as of the latest image. A write fails if the link has
/// changed.
public record LedgerRows<K, V>(LinkHost host, Link link, MetadataTable<K, V> table) {

  public @Nullable V get(K key) {
    return table.get(host.image(), key);
  }

  public List<K> keys() {
    return table.keys(host.image());
  }

  /// @param value null removes the row
  public CompletableFuture<Void> put(K key, @Nullable V value) {
    return write(table.put(host.image(), key, value));
  }

  /// Writes only the differences.
  public CompletableFuture<?> replaceAll(Map<K, V> rows) {
    return Requests.forAll(table.replaceAll(host.image(), rows), this::write);
  }

  private CompletableFuture<Void> write(Put put) {
    return put.changesRow()
        ? host.update(link, List.of(LinkUpdate.of(put))).thenRun(() -> {})
        : completedFuture(null);
  }
}
