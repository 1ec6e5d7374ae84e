package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Records the mirrors whose source topics were deleted. A source also omits the topics that the
/// link may not describe, so each is requested by name. A topic that returns is mirrored again.
///
/// A former primary that has not been compared may have unreported records, so it stays failed.
public record Orphans(LinkHost host, Link link) {
  public CompletableFuture<?> update(TopicSelection selection) {
    List<LinkUpdate> updates = new ArrayList<>();
    Map<String, LinkedTopic> missing = new TreeMap<>();
    link.topics(host.image())
        .forEach((name, topic) -> {
          boolean recorded = Link.isOrphan(host.image(), topic);
          if (recorded && selection.mirrored().containsKey(name)) {
            updates.add(put(topic, null));
          } else if (!recorded
              && selection.failures().containsKey(name)
              && !new Gaps(host.image(), link).isHealing(topic)) {
            missing.put(name.substring(link.prefix().length()), topic);
          }
        });
    if (missing.isEmpty()) {
      return updates.isEmpty() ? completedFuture(null) : host.update(link, updates);
    }
    var request =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(
                missing.keySet().stream()
                    .map(name -> new MetadataRequestTopic().setName(name))
                    .toList());
    return host.remote(link)
        .send(request)
        .thenCompose(response -> {
          for (MetadataResponseTopic found : ((MetadataResponseData) response).topics()) {
            if (missing.get(found.name()) instanceof LinkedTopic topic && isDeleted(topic, found)) {
              updates.add(put(topic, topic.sinceLeaderEpoch()));
            }
          }
          return host.update(link, updates);
        });
  }

  private static boolean isDeleted(LinkedTopic topic, MetadataResponseTopic found) {
    return found.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()
        || (found.errorCode() == Errors.NONE.code() && !found.topicId().equals(topic.topicId()));
  }

  private LinkUpdate put(LinkedTopic topic, @Nullable Integer epoch) {
    return LinkUpdate.of(Link.ORPHANS.put(host.image(), topic.topicId(), epoch));
  }
}
