package io.millrace.linking.sync;

import io.millrace.coordination.group.GroupActivity;
import io.millrace.coordination.group.ImportedOffset;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.owner.GroupOwners.Adoption;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.BrokerOperations.OffsetImport;
import io.millrace.metadata.link.LinkedTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Stores copied offsets at a group coordinator. The owner is checked in the same event, so no
/// client's commit is overwritten.
public record OffsetImporter(LinkHost host) {

  /// @return the groups that were refused
  public CompletableFuture<List<String>> handle(OffsetImport request) {
    SortedSet<String> refused = new TreeSet<>();
    return host.broker()
        .groups()
        .copyOffsets(request.shard(), groups -> decide(request, groups, refused))
        .thenApply(_ -> List.copyOf(refused));
  }

  public CompletableFuture<Void> adopt(Adoption request) {
    Set<String> ids = Set.copyOf(request.groups());
    Set<String> topics = request.link().topics(host.image()).keySet();
    return host.broker()
        .groups()
        .copyOffsets(
            request.shard(),
            groups -> {
              request.link().requireCurrent(host.image());
              return groups.stream()
                  .filter(group -> ids.contains(group.id()))
                  .flatMap(group ->
                      group.within(topics).commits().stream()
                          .map(it ->
                              new ImportedOffset(
                                  group.id(),
                                  withId(it.partition()),
                                  it.offset(),
                                  it.leaderEpoch(),
                                  it.metadata())))
                  .toList();
            });
  }

  private List<ImportedOffset> decide(
      OffsetImport request, List<GroupActivity> groups, Set<String> refused) {
    request.link().requireCurrent(host.image());
    var observer = new GroupOwners(host, request.link()).observer();
    Set<String> topics = request.link().topics(host.image()).keySet();
    Map<String, List<GroupOffset>> byGroup =
        request.offsets().stream()
            .collect(
                Collectors.groupingBy(
                    GroupOffset::group, TreeMap::new, Collectors.toCollection(ArrayList::new)));
    for (GroupActivity group : groups) {
      if (byGroup.get(group.id()) instanceof List<GroupOffset> offsets) {
        if (group.protocol().equals(GroupActivity.SHARE)
            || !observer.apply(group.within(topics)).isCopied()) {
          refused.add(group.id());
          offsets.clear();
        } else if (!request.link().isMesh() && !group.within(topics).commits().isEmpty()) {
          // Consumers that have not moved yet keep their progress while the source has none.
          offsets.removeIf(offset -> offset.previous() == offset.offset());
        }
      }
    }
    return byGroup.values().stream()
        .flatMap(List::stream)
        .map(it ->
            new ImportedOffset(
                it.group(), withId(it.partition()), it.offset(), it.leaderEpoch(), it.metadata()))
        .toList();
  }

  private TopicIdPartition withId(TopicPartition id) {
    if (LinkedTopic.of(host.image(), id.topic()) instanceof LinkedTopic topic) {
      return new TopicIdPartition(topic.topicId(), id);
    }
    throw new UnknownTopicOrPartitionException("The group coordinator does not know " + id + ".");
  }
}
