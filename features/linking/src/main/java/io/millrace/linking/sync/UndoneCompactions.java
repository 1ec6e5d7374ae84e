package io.millrace.linking.sync;

import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.FormerlyCompacted;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/// Records the topics that a former primary compacted while its successor did not. A failover
/// undoes that setting, but healing does not copy the removed records back.
record UndoneCompactions(LinkHost host) {

  /// The first comparison of a `cleanup.policy` with the source's in which either one compacts.
  ///
  /// @param sinceLeaderEpoch identifies the topic's role
  /// @param undone whether only this cluster compacted
  record Comparison(int sinceLeaderEpoch, boolean undone) {}

  /// By topic id.
  private static final MetadataTable<Uuid, Comparison> TABLE =
      MetadataTable.of(
          TableRegistry.UNDONE_COMPACTIONS,
          Codec.UUID,
          Codec.fields(
              it -> List.of(it.sinceLeaderEpoch, it.undone),
              it -> new Comparison(Integer.parseInt(it[0]), Boolean.parseBoolean(it[1]))));

  /// Must be stored together with the copied policy. Later differences are changes at the source.
  Optional<LinkUpdate> compare(String name, boolean compactsHere, boolean compactsAtSource) {
    return (compactsHere || compactsAtSource)
            && LinkedTopic.of(host.image(), name) instanceof LinkedTopic topic
            && topic.isFormerPrimary()
            && find(topic).isEmpty()
        ? Optional.of(
            LinkUpdate.of(
                TABLE.put(
                    host.image(),
                    topic.topicId(),
                    new Comparison(topic.sinceLeaderEpoch(), !compactsAtSource))))
        : Optional.empty();
  }

  /// One for each such topic, without a need for consent.
  List<Risk> risks(Link link) {
    return link.topics(host.image()).entrySet().stream()
        .filter(it -> find(it.getValue()).filter(Comparison::undone).isPresent())
        .map(it -> risk(it.getKey()))
        .toList();
  }

  /// One warning per topic that this cluster compacted as the primary, until a user turned that
  /// off. The source may have followed both changes, so no consent is needed.
  CompletableFuture<List<Risk>> turnedOff(Link link) {
    return host.brokers()
        .partitions(link)
        .thenApply(logs ->
            logs.values().stream()
                .filter(it ->
                    it.compactedBelow() instanceof Long end
                        && it.startOffset() instanceof Long start
                        && start < end)
                .map(LinkedPartitionStatus::topic)
                .distinct()
                .filter(it -> !host.logConfig(it).compact())
                .filter(it -> !FormerlyCompacted.contains(host.image(), it))
                .map(UndoneCompactions::risk)
                .toList());
  }

  private static Risk risk(String topic) {
    return Risk.of(
        Risk.Kind.LOSES_RECORDS,
        "topic " + topic,
        "This cluster has compacted %s, so it may lack records that the source has. To get them back, follow \"Replace a mirror\" in docs/internals/links.md first."
            .formatted(topic));
  }

  private Optional<Comparison> find(LinkedTopic topic) {
    return Optional.ofNullable(TABLE.get(host.image(), topic.topicId()))
        .filter(it -> it.sinceLeaderEpoch == topic.sinceLeaderEpoch());
  }
}
