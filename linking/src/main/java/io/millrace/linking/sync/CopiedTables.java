package io.millrace.linking.sync;

import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;

/// The tables that name the link from which each ACL and quota was copied.
public final class CopiedTables {
  static final String ACLS = "acls";
  static final String QUOTAS = "quotas";

  private CopiedTables() {}

  /// Makes a link's copies this cluster's own, so that no later link removes them.
  public static List<LinkUpdate> release(MetadataImage image, String link) {
    return Stream.of(ACLS, QUOTAS)
        .flatMap(table ->
            LinkStore.table(image, table).entrySet().stream()
                .filter(entry -> entry.getValue().equals(link))
                .map(entry -> LinkUpdate.of(Put.of(image, table, entry.getKey(), null))))
        .toList();
  }
}
