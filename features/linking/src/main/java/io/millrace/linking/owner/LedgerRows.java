package io.millrace.linking.owner;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One link's rows in a table of the ledger. Their stored keys are `LINK KEY`.
public record LedgerRows(LinkHost host, Link link, String table) {

  public @Nullable String get(String key) {
    return LinkStore.get(host.image(), table, link.name() + " " + key);
  }

  public SortedMap<String, String> all() {
    String prefix = link.name() + " ";
    SortedMap<String, String> rows = new TreeMap<>();
    LinkStore.table(host.image(), table)
        .forEach((key, value) -> {
          if (key.startsWith(prefix)) {
            rows.put(key.substring(prefix.length()), value);
          }
        });
    return rows;
  }

  /// @param value null removes the row
  public CompletableFuture<Void> put(String key, @Nullable String value) {
    return Objects.equals(get(key), value)
        ? completedFuture(null)
        : host.update(
                link,
                List.of(LinkUpdate.of(Put.of(host.image(), table, link.name() + " " + key, value))))
            .thenRun(() -> {});
  }

  /// Writes only the differences.
  public CompletableFuture<?> replaceAll(Map<String, String> rows) {
    Set<String> keys = new TreeSet<>(all().keySet());
    keys.addAll(rows.keySet());
    return Requests.forAll(keys, key -> put(key, rows.get(key)));
  }
}
