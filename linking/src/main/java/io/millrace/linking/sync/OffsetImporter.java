package io.millrace.linking.sync;

import io.millrace.coordination.group.GroupView;
import io.millrace.coordination.group.ImportedOffset;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.BrokerOperations.OffsetImport;
import io.millrace.metadata.link.LinkedTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.image.MetadataImage;

/// Stores copied offsets at a group coordinator, unless the group consumes in this cluster.
///
/// In a former primary every group has consumed, and may still have members that have moved away.
/// There, each offset that changes at the source is stored.
public record OffsetImporter(LinkHost host) {

  /// @return the groups that were skipped
  public CompletableFuture<List<String>> handle(OffsetImport request) {
    SortedSet<String> skipped = new TreeSet<>();
    return host.broker()
        .groups()
        .importOffsets(request.shard(), groups -> decide(request, groups, skipped))
        .thenApply(_ -> List.copyOf(skipped));
  }

  private List<ImportedOffset> decide(
      OffsetImport request, List<GroupView> groups, Set<String> skipped) {
    MetadataImage image = host.image();
    request.link().requireCurrent(image);
    boolean formerPrimary = request.link().isFormerPrimary(image);
    Map<String, GroupView> byId =
        groups.stream().collect(Collectors.toMap(GroupView::id, group -> group));
    List<ImportedOffset> imported = new ArrayList<>();
    for (GroupOffset offset : request.offsets()) {
      if (!(LinkedTopic.of(image, offset.partition().topic()) instanceof LinkedTopic topic)) {
        throw new UnknownTopicOrPartitionException(
            "The group coordinator does not know " + offset.partition() + ".");
      }
      if (byId.get(offset.group()) instanceof GroupView group
          && consumesHere(group, formerPrimary, offset)) {
        skipped.add(offset.group());
      }
      imported.add(
          new ImportedOffset(
              offset.group(),
              new TopicIdPartition(topic.topicId(), offset.partition()),
              offset.offset(),
              offset.leaderEpoch(),
              offset.metadata()));
    }
    imported.removeIf(offset -> skipped.contains(offset.group()));
    return imported;
  }

  private static boolean consumesHere(GroupView group, boolean formerPrimary, GroupOffset offset) {

    // Consumers with manual assignment never join, so only their commits show them.
    boolean committed =
        offset.previous() >= 0
            && group.offsets().get(offset.partition()) instanceof Long local
            && local != offset.previous()
            && local != offset.offset();
    if (formerPrimary) {
      return (committed && offset.previous() == offset.offset())
          || group.protocol().equals("share");
    }
    return committed || !group.protocol().isEmpty();
  }
}
