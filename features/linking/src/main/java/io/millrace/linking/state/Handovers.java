package io.millrace.linking.state;

import io.millrace.admin.link.LinkState;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate.Put;
import io.millrace.metadata.link.LinkedTopic;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;

/// Topics that a third cluster's link has taken over from a FAILED_OVER link. That link must still
/// demote them in its former primary, which would otherwise accept writes when it returns.
public record Handovers(MetadataImage image) {

  /// Topic ids by `LINK TOPIC-ID`.
  private static final String TABLE = "handovers";

  /// Apply this together with the topic's move to another link.
  public Stream<Put> add(LinkedTopic topic) {
    String id = topic.topicId().toString();
    return isFailedOver(topic.link())
        ? Stream.of(Put.of(image, TABLE, topic.link() + " " + id, id))
        : Stream.empty();
  }

  public Stream<String> topicIds(Link link) {
    return link.state() == LinkState.FAILED_OVER
        ? LinkStore.table(image, TABLE).entrySet().stream()
            .filter(entry -> linkOf(entry.getKey()).equals(link.name()))
            .map(entry -> entry.getValue())
        : Stream.empty();
  }

  public List<Put> removeObsolete() {
    return LinkStore.table(image, TABLE).keySet().stream()
        .filter(key -> !isFailedOver(linkOf(key)))
        .map(key -> Put.of(image, TABLE, key, null))
        .toList();
  }

  private static String linkOf(String key) {
    return key.substring(0, key.indexOf(' '));
  }

  private boolean isFailedOver(String name) {
    return Link.find(image, name) instanceof Link link && link.state() == LinkState.FAILED_OVER;
  }
}
