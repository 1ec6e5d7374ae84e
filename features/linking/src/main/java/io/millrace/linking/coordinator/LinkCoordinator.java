package io.millrace.linking.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.StoredLinks;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.BrokerOperations.LinkProgress;
import io.millrace.linking.state.Handovers;
import io.millrace.linking.state.LeaderEpochSteps;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.TopicChange;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.CleanupRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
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
    LinkedTopic.TABLE
        .rows(image)
        .forEach((name, linked) -> {
          if (image.topics().getTopic(linked.topicId()) instanceof TopicImage topic) {
            if (LeaderEpochSteps.of(topic).getMin() < linked.sinceLeaderEpoch()) {
              updates.add(
                  LinkUpdate.of(
                      TopicChange.atLeast(
                          topic, topic.partitions().size(), linked.sinceLeaderEpoch())));
            }
          } else if (!Link.TABLE.contains(image, linked.link())) {
            updates.add(LinkUpdate.of(LinkedTopic.TABLE.put(image, name, null)));
          }
        });
    StoredLinks.TAILS
        .rows(image)
        .forEach((key, tail) -> {
          if (image.topics().getTopic(tail.sideTopic()) == null) {
            updates.add(LinkUpdate.of(StoredLinks.TAILS.put(image, key, null)));
          }
        });
    updates.addAll(LinkUpdate.each(CleanupRule.removeDeletedTopics(image)));
    updates.addAll(LinkUpdate.each(new Handovers(image).removeObsolete()));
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
