package io.millrace.linking.sync;

import io.millrace.admin.link.LinkStatus;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Which source topics a link mirrors.
///
/// @param mirrored already in the link, by local name
/// @param added to be created or adopted, by local name
/// @param skipped why a selected topic is not mirrored, by source name
/// @param failures why a topic of the link is no longer mirrored, by local name
/// @param unprotected the skipped topics of which this cluster has no copy, by source name
public record TopicSelection(
    Map<String, MetadataResponseTopic> mirrored,
    Map<String, MetadataResponseTopic> added,
    Map<String, String> skipped,
    Map<String, String> failures,
    Set<String> unprotected) {

  public static TopicSelection of(
      Link link, MetadataImage image, RemoteMetadata source, PeerInfo sourceInfo) {
    Set<String> sourceMirrors =
        link.prefix().isEmpty() ? Set.of() : Set.copyOf(sourceInfo.mirrors());
    Set<String> ownMirrors =
        Set.copyOf(Objects.requireNonNullElse(sourceInfo.mirrorsOfCaller(), List.of()));
    var selection =
        new TopicSelection(
            new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeSet<>());
    // Entries with the name of a planned link belong to a deleted one.
    Map<String, LinkedTopic> current =
        Link.find(image, link.name()) == null ? Map.of() : link.topics(image);
    current.forEach((name, linked) -> {
      if (source.topics().get(linked.topicId()) instanceof MetadataResponseTopic topic) {
        selection.mirrored.put(name, topic);
      } else if (Link.isOrphan(image, linked)
          && source.topics().values().stream()
              .noneMatch(it -> name.equals(link.prefix() + it.name()))) {
        selection.failures.put(name, LinkStatus.SOURCE_DELETED);
      } else {
        selection.failures.put(
            name,
            "The source topic was deleted or re-created, or the link may no longer describe it. The mirror keeps its data.");
      }
    });
    for (MetadataResponseTopic topic : source.topics().values()) {
      String name = link.prefix() + topic.name();
      if (!link.selectsTopic(topic.name()) || selection.mirrored.containsKey(name)) {
        continue;
      }
      if (obstacle(link, image, name, topic.topicId()) instanceof String reason) {
        selection.skipped.put(topic.name(), reason);
        if (image.topics().getTopic(topic.topicId()) == null
            && !sourceMirrors.contains(topic.topicId().toString())) {
          selection.unprotected.add(topic.name());
        }
      } else if (sourceMirrors.contains(topic.topicId().toString())) {
        selection.skipped.put(
            topic.name(),
            "it is a mirror itself, and a link with a prefix copies only a cluster's own topics");
      } else if (ownMirrors.contains(topic.topicId().toString())) {
        selection.skipped.put(
            topic.name(),
            "the source mirrors it from this cluster, so mirroring it would form a loop. To copy it back, first fail over or delete the source's link");
      } else {
        selection.added.put(name, topic);
      }
    }
    for (String name : source.topicsWithoutId()) {
      if (link.selectsTopic(name)) {
        selection.skipped.put(
            name,
            "it has no topic id; the source needs inter.broker.protocol.version 2.8 or later");
        selection.unprotected.add(name);
      }
    }
    return selection;
  }

  private static @Nullable String obstacle(Link link, MetadataImage image, String name, Uuid id) {
    if (image.topics().getTopic(id) instanceof TopicImage same) {
      if (!(LinkedTopic.of(image, same.name()) instanceof LinkedTopic linked)
          || linked.mode() == Mode.WRITABLE) {
        return "it is a copy of this cluster's topic "
            + same.name()
            + ", so mirroring it would form a loop";
      }
      boolean adoptable = same.name().equals(name) && Link.find(image, linked.link()) == null;
      return adoptable
          ? null
          : "this cluster already has it as "
              + same.name()
              + ", from the link '"
              + linked.link()
              + "'";
    }
    if (image.topics().getTopic(name) != null) {
      return "another topic named " + name + " exists in this cluster";
    }
    if (LinkedTopic.TABLE.get(image, name) instanceof LinkedTopic deleted
        && deleted.isMirror()
        && deleted.topicId().equals(id)
        && Link.find(image, deleted.link()) != null) {
      return "its mirror was deleted in this cluster. To copy it again, follow \"Replace a mirror\" in docs/internals/links.md";
    }
    return Topic.isValid(name) ? null : "the name is too long with the prefix " + link.prefix();
  }

  public List<String> describeSkipped() {
    return skipped.entrySet().stream()
        .map(entry -> "Topic " + entry.getKey() + " is not mirrored: " + entry.getValue() + ".")
        .toList();
  }

  /// The failed topics that the source has re-created, or may be hiding.
  public List<String> conflicts() {
    return failures.keySet().stream()
        .filter(name -> !LinkStatus.SOURCE_DELETED.equals(failures.get(name)))
        .toList();
  }
}
