package io.millrace.linking.state;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// A link as the metadata log stores it.
///
/// @param remoteSupportsLinks whether the remote cluster can be fenced and become a mirror
/// @param epoch rises with each attempt to change the primary cluster
public record Link(
    LinkSpec spec,
    String remoteClusterId,
    boolean remoteSupportsLinks,
    LinkState state,
    int epoch,
    long stateSinceMs) {

  /// By name.
  public static final MetadataTable<String, Link> TABLE =
      MetadataTable.of(TableRegistry.LINKS, Codec.STRING, JsonCodecs.of(Link.class));

  /// The link epoch of this cluster's last demotion, by link name.
  public static final MetadataTable<String, Integer> DEMOTIONS =
      MetadataTable.of(TableRegistry.DEMOTIONS, Codec.STRING, Codec.INT);

  /// By topic id: a mirror's `sinceLeaderEpoch` when its source topic was found to be deleted.
  public static final MetadataTable<Uuid, Integer> ORPHANS =
      MetadataTable.of(TableRegistry.ORPHANS, Codec.UUID, Codec.INT);

  public static final String NAME_PATTERN = "[\\w.-]{1,100}";

  public static List<Link> all(MetadataImage image) {
    return TABLE.values(image);
  }

  public static @Nullable Link find(MetadataImage image, String name) {
    return TABLE.get(image, name);
  }

  /// @throws ResourceNotFoundException if there is none
  public static Link require(MetadataImage image, String name) {
    if (find(image, name) instanceof Link link) {
      return link;
    }
    throw notFound(name);
  }

  public static ResourceNotFoundException notFound(String name) {
    return new ResourceNotFoundException(
        "This cluster has no link "
            + RequestParser.quote(name)
            + ". A link is managed in the cluster that has its mirror topics.");
  }

  public String name() {
    return spec.name();
  }

  public String prefix() {
    return Objects.requireNonNullElse(spec.prefix(), "");
  }

  /// Whether a switch or a failover takes the primary role from the remote cluster. With a prefix,
  /// the source topic remains another region's own.
  public boolean controlsRemote() {
    return remoteSupportsLinks && prefix().isEmpty();
  }

  public boolean isMesh() {
    return !spec.regions().isEmpty();
  }

  /// The link in the state of this entry.
  public Link at(LedgerEntry entry) {
    return entry.state() == state && entry.epoch() == epoch
        ? this
        : new Link(
            spec,
            remoteClusterId,
            remoteSupportsLinks,
            entry.state(),
            entry.epoch(),
            entry.timeMs());
  }

  public Link withRemoteSupport(boolean supported) {
    return new Link(spec, remoteClusterId, supported, state, epoch, stateSinceMs);
  }

  public Link withSpec(LinkSpec other) {
    return new Link(other, remoteClusterId, remoteSupportsLinks, state, epoch, stateSinceMs);
  }

  public List<String> topicIds(MetadataImage image) {
    return topics(image).values().stream().map(topic -> topic.topicId().toString()).toList();
  }

  /// The existing topics of this link, by name.
  public SortedMap<String, LinkedTopic> topics(MetadataImage image) {
    SortedMap<String, LinkedTopic> topics = new TreeMap<>();
    for (String topic : LinkedTopic.TABLE.keys(image)) {
      if (LinkedTopic.of(image, topic) instanceof LinkedTopic linked
          && linked.link().equals(name())) {
        topics.put(topic, linked);
      }
    }
    return topics;
  }

  /// Whether this cluster has given up the primary role. Its topics show that even after the link
  /// was created again, but the link may have only newer topics, or none.
  public boolean isFormerPrimary(MetadataImage image) {
    return (!state.acceptsWrites() && DEMOTIONS.contains(image, name()))
        || topics(image).values().stream()
            .anyMatch(topic -> topic.isFormerPrimary() || topic.mode() == LinkedTopic.Mode.FENCED);
  }

  /// Whether this is the mirror of a topic that its source has deleted.
  public static boolean isOrphan(MetadataImage image, LinkedTopic topic) {
    return ORPHANS.contains(image, topic.topicId(), topic.sinceLeaderEpoch());
  }

  /// Whether the topic is read-only, and its link takes the group's offsets elsewhere. Outside a
  /// mesh, a group may also consume a mirror with offsets of its own.
  public static boolean hasMoved(MetadataImage image, String group, String topic) {
    return LinkedTopic.of(image, topic) instanceof LinkedTopic linked
        && linked.mode() != LinkedTopic.Mode.WRITABLE
        && find(image, linked.link()) instanceof Link link
        && (link.isMesh() || link.state.hasYielded())
        && link.selectsGroup(group);
  }

  /// Without orphans, which count for neither the lag nor a switch.
  public List<TopicIdPartition> partitions(MetadataImage image) {
    return topics(image).values().stream()
        .filter(topic -> !isOrphan(image, topic))
        .map(LinkedTopic::topicId)
        .map(image.topics()::getTopic)
        .flatMap(topic ->
            IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new TopicIdPartition(topic.id(), index, topic.name())))
        .toList();
  }

  public boolean selectsTopic(String sourceName) {
    return spec.selectsTopic(sourceName);
  }

  public boolean selectsGroup(String group) {
    return spec.selectsGroup(group);
  }

  /// Replaces this link. With `this`, it only makes an update conditional.
  ///
  /// @throws ApiException if the image already has another state
  public Put replace(MetadataImage image, Link next) {
    requireCurrent(image);
    return TABLE.put(image, name(), next);
  }

  public void requireCurrent(MetadataImage image) {
    if (!equals(find(image, name()))) {
      throw Errors.INVALID_UPDATE_VERSION.exception(
          "The link was changed concurrently. Try again.");
    }
  }
}
