package io.millrace.linking.sync;

import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.NewCopy;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.PartitionKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Passes each [NewCopy] along a chain of mirrors, in the handshake.
public final class ChainedCopies {
  private ChainedCopies() {}

  /// Omits copies in progress, since the next mirror should keep its records until they are whole.
  public static Map<String, Long> publish(MetadataImage image, Predicate<String> isVisible) {
    Map<String, Long> published = new TreeMap<>();
    NewCopy.TABLE
        .rows(image)
        .forEach((key, copy) -> {
          if (copy.startedMs() != 0
              && image.topics().getTopic(key.topicId()) instanceof TopicImage topic
              && isVisible.test(topic.name())
              && !(LinkedTopic.of(image, topic.name()) instanceof LinkedTopic linked
                  && Gaps.isRecopying(image, linked.link(), key))) {
            published.put(PartitionKey.CODEC.encode(key), copy.startedMs());
          }
        });
    return published;
  }

  /// Members of a mesh, and a former primary, did not get their records from the source's former
  /// copy.
  public static List<LinkUpdate> follow(MetadataImage image, Link link, PeerInfo source) {
    if (link.isMesh() || !(source.newCopies() instanceof Map<String, Long> published)) {
      return List.of();
    }
    Map<String, LinkedTopic> topics = link.topics(image);
    Set<String> mirrors = new HashSet<>(source.mirrors());
    List<LinkUpdate> updates = new ArrayList<>();
    for (TopicIdPartition id : link.partitions(image)) {
      NewCopy known = NewCopy.of(image, id);
      if (published.get(PartitionKey.CODEC.encode(PartitionKey.of(id))) instanceof Long startedMs
          && startedMs != known.sourceMs()
          && topics.get(id.topic()) instanceof LinkedTopic topic
          && (!topic.isFormerPrimary() || mirrors.contains(id.topicId().toString()))) {
        updates.add(known.withSource(startedMs).store(image, id));
      }
    }
    return updates;
  }
}
