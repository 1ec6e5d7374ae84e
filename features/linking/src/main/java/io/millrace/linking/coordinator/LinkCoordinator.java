package io.millrace.linking.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.BrokerOperations.LinkProgress;
import io.millrace.linking.state.FormerlyCompacted;
import io.millrace.linking.state.Handovers;
import io.millrace.linking.state.LeaderEpochSteps;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.Promotions;
import io.millrace.linking.sync.CaughtUpTimes;
import io.millrace.linking.tail.SideTopicSaver;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import io.millrace.metadata.link.LinkUpdate.TopicChange;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.SideTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Drives all links while this broker is the unfenced one with the lowest id. Two brokers may do so
/// for a moment, which is safe because their updates are conditional.
public final class LinkCoordinator {
  private final LinkHost host;
  private Map<String, LinkDriver> drivers = new TreeMap<>();
  private CompletableFuture<?> maintenance = completedFuture(null);

  /// The last image that needed no maintenance.
  private MetadataImage maintained = MetadataImage.EMPTY;

  public LinkCoordinator(LinkHost host) {
    this.host = host;
  }

  /// Follows the metadata. Also called periodically.
  public void update(List<Link> links) {
    Map<String, LinkDriver> next = new TreeMap<>();
    if (host.brokers().isCoordinator()) {
      for (Link link : links) {
        LinkDriver current = drivers.get(link.name());
        next.put(
            link.name(),
            current != null && current.link().equals(link)
                ? current
                : new LinkDriver(host, link, current));
      }
      maybeMaintain(host.image());
    }
    drivers.values().stream()
        .filter(driver -> !next.containsValue(driver))
        .forEach(LinkDriver::stop);
    drivers = next;
  }

  @SuppressWarnings("ReferenceEquality")
  private void maybeMaintain(MetadataImage image) {
    // An image shares its unchanged parts with its predecessor.
    if (maintenance.isDone()
        && (image.topics() != maintained.topics() || image.configs() != maintained.configs())) {
      List<LinkUpdate> updates = decideMaintenance(image);
      maintained = updates.isEmpty() ? image : MetadataImage.EMPTY;
      maintenance = Requests.forAll(updates, host::update);
    }
  }

  /// Null unless this broker drives the link.
  public @Nullable LinkProgress progress(String link) {
    return drivers.get(link) instanceof LinkDriver driver ? driver.progress() : null;
  }

  /// Opens the new partitions of promoted topics, and removes obsolete entries.
  private static List<LinkUpdate> decideMaintenance(MetadataImage image) {
    List<LinkUpdate> updates = new ArrayList<>();
    LinkStore.table(image, LinkedTopic.TABLE)
        .forEach((name, text) -> {
          LinkedTopic linked = LinkedTopic.parse(text);
          if (image.topics().getTopic(linked.topicId()) instanceof TopicImage topic) {
            if (LeaderEpochSteps.of(topic).getMin() < linked.sinceLeaderEpoch()) {
              updates.add(
                  LinkUpdate.of(
                      TopicChange.atLeast(
                          topic, topic.partitions().size(), linked.sinceLeaderEpoch())));
            }
          } else if (LinkStore.get(image, Link.TABLE, linked.link()) == null) {
            updates.add(LinkUpdate.of(Put.of(image, LinkedTopic.TABLE, name, null)));
          }
        });
    LinkStore.table(image, SideTopicSaver.TABLE)
        .forEach((key, json) -> {
          if (image.topics().getTopic(ApiJson.read(SavedTail.class, json).sideTopic()) == null) {
            updates.add(LinkUpdate.of(Put.of(image, SideTopicSaver.TABLE, key, null)));
          }
        });
    for (String table :
        List.of(
            CaughtUpTimes.TABLE,
            Link.ORPHANS_TABLE,
            SideTopics.TABLE,
            GroupOwners.ADOPTIONS_TABLE,
            Promotions.TABLE,
            FormerlyCompacted.TABLE)) {
      LinkStore.table(image, table).keySet().stream()
          .filter(key -> image.topics().getTopic(Uuid.fromString(key.split(" ", 2)[0])) == null)
          .forEach(key -> updates.add(LinkUpdate.of(Put.of(image, table, key, null))));
    }
    new Handovers(image).removeObsolete().forEach(put -> updates.add(LinkUpdate.of(put)));
    return updates;
  }

  /// The start offsets that were last copied, if this broker drives the link.
  public List<GroupOffset> copiedShareStarts(String link) {
    return drivers.get(link) instanceof LinkDriver driver
        ? driver.groups().copiedShareStarts()
        : List.of();
  }

  public void onRewind(Map<TopicPartition, Long> limits) {
    drivers.values().forEach(driver -> driver.groups().onRewind(limits));
  }

  public void close() {
    drivers.values().forEach(LinkDriver::stop);
  }
}
