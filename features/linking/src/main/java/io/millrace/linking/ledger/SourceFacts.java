package io.millrace.linking.ledger;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import org.apache.kafka.image.MetadataImage;

/// The last observation of a link's source. It is stored, because a failover needs it when the
/// source is gone.
///
/// @param missingTopics selected topics without a copy here, at most [#MAX_NAMES]
/// @param otherMirrors the other clusters that have a link for some of the topics, at most as many
/// @param isMirror whether the source itself mirrors some of the topics
/// @param hasOtherLease whether some of the topics have the lease of another link
public record SourceFacts(
    List<String> missingTopics,
    List<String> otherMirrors,
    boolean isMirror,
    boolean hasOtherLease) {
  public static final int MAX_NAMES = 50;

  /// By link name.
  private static final MetadataTable<String, SourceFacts> TABLE =
      MetadataTable.of(TableRegistry.SOURCES, Codec.STRING, JsonCodecs.of(SourceFacts.class));

  public static SourceFacts of(MetadataImage image, Link link) {
    return TABLE.get(image, link.name()) instanceof SourceFacts stored
        ? stored
        : new SourceFacts(List.of(), List.of(), false, false);
  }

  /// Empty if the facts are unchanged.
  public List<LinkUpdate> store(MetadataImage image, Link link) {
    return equals(of(image, link))
        ? List.of()
        : List.of(LinkUpdate.of(TABLE.put(image, link.name(), this)));
  }
}
