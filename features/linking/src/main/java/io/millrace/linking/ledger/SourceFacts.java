package io.millrace.linking.ledger;

import io.millrace.admin.api.ApiJson;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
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
  static final String TABLE = "sources";

  public static SourceFacts of(MetadataImage image, Link link) {
    return LinkStore.get(image, TABLE, link.name()) instanceof String json
        ? ApiJson.read(SourceFacts.class, json)
        : new SourceFacts(List.of(), List.of(), false, false);
  }

  /// Empty if the facts are unchanged.
  public List<LinkUpdate> store(MetadataImage image, Link link) {
    return equals(of(image, link))
        ? List.of()
        : List.of(LinkUpdate.of(Put.of(image, TABLE, link.name(), ApiJson.write(this))));
  }
}
