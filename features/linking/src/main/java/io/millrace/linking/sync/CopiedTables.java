package io.millrace.linking.sync;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.LedgerRows;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;

/// The ledger's tables of ACLs, quotas and group settings. An item's key is its JSON.
public final class CopiedTables {
  // The link that has copied each item.
  static final String ACLS = "acls";
  static final String QUOTAS = "quotas";
  static final String GROUP_SETTINGS = "group-settings";

  /// By table: the leader epoch of the last demotion after which the baseline was compared.
  static final String COMPARISONS = "baseline-comparisons";

  /// This cluster has an equal item of its own.
  static final String SHARED = "shared";

  /// The item was removed here while this cluster was the primary.
  static final String REVOKED = "revoked";

  private static final String UNCOPIED = "uncopied-";

  private CopiedTables() {}

  static Stream<String> copies(MetadataImage image, String link, String table) {
    return LinkStore.table(image, table).entrySet().stream()
        .filter(entry -> entry.getValue().equals(link))
        .map(Map.Entry::getKey);
  }

  /// Items of the source that are [#SHARED] or [#REVOKED].
  static LedgerRows uncopied(LinkHost host, Link link, String table) {
    return new LedgerRows(host, link, UNCOPIED + table);
  }

  /// The items that both clusters had, as of this cluster's last round as a mirror.
  static List<String> baseline(LinkHost host, Link link, String table) {
    return Stream.concat(
            copies(host.image(), link.name(), table),
            uncopied(host, link, table).all().keySet().stream())
        .toList();
  }

  /// Makes a link's copies this cluster's own, so that no later link removes them.
  public static List<LinkUpdate> release(MetadataImage image, String link) {
    List<Put> puts = new ArrayList<>();
    List<String> keyedByLink =
        new ArrayList<>(List.of(COMPARISONS, SourceUsers.TABLE, SourceChecks.TABLE));
    for (String table : List.of(ACLS, QUOTAS, GROUP_SETTINGS)) {
      copies(image, link, table).forEach(key -> puts.add(Put.of(image, table, key, null)));
      keyedByLink.add(UNCOPIED + table);
    }
    for (String table : keyedByLink) {
      LinkStore.table(image, table).keySet().stream()
          .filter(key -> key.startsWith(link + " "))
          .forEach(key -> puts.add(Put.of(image, table, key, null)));
    }
    return puts.stream().map(LinkUpdate::of).toList();
  }
}
