package io.millrace.linking.state;

import io.millrace.admin.link.LinkState;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;

/// Topics that a third cluster's link has taken over from a FAILED_OVER link. That link must still
/// demote them in its former primary, which would otherwise accept writes when it returns.
public record Handovers(MetadataImage image) {

  /// Topic ids by themselves, within the name of their former link.
  private static final MetadataTable<Uuid, Uuid> TABLE =
      MetadataTable.of(TableRegistry.HANDOVERS, Codec.UUID, Codec.UUID);

  /// Apply this together with the topic's move to another link.
  public Stream<Put> add(LinkedTopic topic) {
    return isFailedOver(topic.link())
        ? Stream.of(TABLE.within(topic.link()).put(image, topic.topicId(), topic.topicId()))
        : Stream.empty();
  }

  public Stream<String> topicIds(Link link) {
    return link.state() == LinkState.FAILED_OVER
        ? TABLE.within(link.name()).values(image).stream().map(Uuid::toString)
        : Stream.empty();
  }

  public List<Put> removeObsolete() {
    return TABLE.parts(image).stream()
        .filter(link -> !isFailedOver(link))
        .flatMap(link -> TABLE.within(link).replaceAll(image, Map.of()).stream())
        .toList();
  }

  private boolean isFailedOver(String name) {
    return Link.find(image, name) instanceof Link link && link.state() == LinkState.FAILED_OVER;
  }
}
