package io.millrace.linking.ledger;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.admin.link.LinkGap;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.PartitionKey;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The part of a ledger that lists the offsets that a mirror lacks. A leader stores an entry before
/// it changes its log.
public record Gaps(MetadataImage image, Link link) {

  private static final Logger LOG = LoggerFactory.getLogger(Gaps.class);
  private static final int MAX_PER_PARTITION = 20;

  public List<LinkGap> all() {
    return table(link.name()).values(image).stream().flatMap(List::stream).toList();
  }

  /// Empty if the range is empty or already listed. It replaces a gap that it extends.
  public List<LinkUpdate> add(TopicIdPartition id, long from, long to, long nowMs) {
    var table = table(link.name());
    List<LinkGap> gaps = new ArrayList<>(table.getOrDefault(image, PartitionKey.of(id), List.of()));
    if (from >= to
        || gaps.stream().anyMatch(it -> it.fromOffset() == from && it.toOffset() == to)) {
      return List.of();
    }
    LOG.warn(
        "{}: offsets {} to {} were deleted before they were mirrored",
        id.topicPartition(),
        from,
        to - 1);
    gaps.removeIf(gap ->
        gap.fromOffset() == from
            ? gap.toOffset() <= to
            : gap.fromOffset() > from && gap.toOffset() == to);
    gaps.add(new LinkGap(id.topic(), id.partition(), from, to, to - from, nowMs, false));
    if (gaps.size() > MAX_PER_PARTITION) {
      LinkGap first = gaps.removeFirst();
      LinkGap second = gaps.removeFirst();
      gaps.addFirst(
          new LinkGap(
              id.topic(),
              id.partition(),
              Math.min(first.fromOffset(), second.fromOffset()),
              Math.max(first.toOffset(), second.toOffset()),
              first.offsets() + second.offsets(),
              second.foundAtMs(),
              second.acknowledged()));
    }
    return List.of(LinkUpdate.of(table.put(image, PartitionKey.of(id), gaps)));
  }

  public List<LinkUpdate> acknowledge() {
    var table = table(link.name());
    return table.rows(image).entrySet().stream()
        .map(row ->
            table.put(
                image, row.getKey(), row.getValue().stream().map(Gaps::acknowledged).toList()))
        .map(LinkUpdate::of)
        .toList();
  }

  private static LinkGap acknowledged(LinkGap gap) {
    return new LinkGap(
        gap.topic(),
        gap.partition(),
        gap.fromOffset(),
        gap.toOffset(),
        gap.offsets(),
        gap.foundAtMs(),
        true);
  }

  public boolean hasStarted(Uuid topicId) {
    return started(link.name()).contains(image, topicId);
  }

  /// Whether this cluster was the topic's primary, and not all partitions have matched the source
  /// since.
  public boolean isHealing(LinkedTopic topic) {
    return topic.isFormerPrimary()
        && !started(link.name()).contains(image, topic.topicId(), topic.sinceLeaderEpoch());
  }

  public boolean hasUnmatchedWrites(PartitionLink.Position log) {
    return log.endsWithLocalWrites() && isHealing(log.topic());
  }

  /// Adds the topics that have started, and removes those that have left the link.
  public List<LinkUpdate> updateStarted(Map<TopicPartition, LinkedPartitionStatus> logs) {
    var started = started(link.name());
    List<Put> puts = new ArrayList<>();
    Set<Uuid> linked = new HashSet<>();
    link.topics(image)
        .forEach((name, topic) -> {
          linked.add(topic.topicId());
          if (!started.contains(image, topic.topicId(), topic.sinceLeaderEpoch())
              && image.topics().getTopic(name).partitions().keySet().stream()
                  .allMatch(index ->
                      logs.get(new TopicPartition(name, index)) instanceof LinkedPartitionStatus log
                          && log.verified())) {
            puts.add(started.put(image, topic.topicId(), topic.sinceLeaderEpoch()));
          }
        });
    puts.addAll(started.removeIf(image, id -> !linked.contains(id)));
    return LinkUpdate.each(puts);
  }

  public LinkUpdate startRecopy(TopicIdPartition id, long reached) {
    return LinkUpdate.of(
        recopyEnds(link.name()).put(image, PartitionKey.of(id), Math.max(reached, recopyEnd(id))));
  }

  public static boolean isRecopying(MetadataImage image, String link, PartitionKey partition) {
    return recopyEnds(link).contains(image, partition);
  }

  /// The offsets that partitions had before their new copy, and still lack.
  public List<Risk.Range> recopying(Map<TopicPartition, LinkedPartitionStatus> logs) {
    return recopies()
        .map(id ->
            new Risk.Range(
                id.topicPartition(),
                logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
                    ? log.endOffset()
                    : 0,
                recopyEnd(id)))
        .filter(range -> range.from() < range.to())
        .toList();
  }

  /// Also the offsets that may be removed at any moment: the partitions of a topic begin their new
  /// copies one after the other, each when it has compared its log with the source.
  ///
  /// @param overdue the topics that may have missed tombstones
  public List<Risk.Range> mayBeRecopied(
      Map<TopicPartition, LinkedPartitionStatus> logs, List<String> overdue) {
    Set<String> topics =
        Stream.concat(recopies().map(TopicIdPartition::topic), overdue.stream())
            .collect(Collectors.toSet());
    Map<TopicPartition, Risk.Range> ranges = new LinkedHashMap<>();
    recopying(logs).forEach(range -> ranges.put(range.partition(), range));
    for (TopicIdPartition id : link.partitions(image)) {
      if (topics.contains(id.topic())
          && logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
          && (!log.verified() || log.lag() == null)) {
        ranges.put(log.id(), new Risk.Range(log.id(), 0, Math.max(log.endOffset(), recopyEnd(id))));
      }
    }
    return ranges.values().stream().filter(range -> range.from() < range.to()).toList();
  }

  /// @param logs collected after this image was read
  public List<LinkUpdate> finishRecopies(Map<TopicPartition, LinkedPartitionStatus> logs) {
    return recopies()
        .filter(id ->
            logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
                && (log.writable()
                    || (log.verified()
                        && (log.endOffset() >= recopyEnd(id) || Objects.equals(log.lag(), 0L)))))
        .map(id -> LinkUpdate.of(recopyEnds(link.name()).put(image, PartitionKey.of(id), null)))
        .toList();
  }

  private Stream<TopicIdPartition> recopies() {
    return TableRegistry.RECOPIES.isEmpty(image)
        ? Stream.empty()
        : link.partitions(image).stream().filter(id -> recopyEnd(id) >= 0);
  }

  private long recopyEnd(TopicIdPartition id) {
    return recopyEnds(link.name()).getOrDefault(image, PartitionKey.of(id), -1L);
  }

  private static MetadataTable<PartitionKey, List<LinkGap>> table(String link) {
    return MetadataTable.of(
            TableRegistry.GAPS, PartitionKey.CODEC, JsonCodecs.listOf(LinkGap[].class))
        .within(link);
  }

  /// The offset that a partition had reached before it was emptied for a new copy.
  private static MetadataTable<PartitionKey, Long> recopyEnds(String link) {
    return MetadataTable.of(TableRegistry.RECOPIES, PartitionKey.CODEC, Codec.LONG).within(link);
  }

  /// By topic id: the last `sinceLeaderEpoch` in which all its partitions have been fetched.
  private static MetadataTable<Uuid, Integer> started(String link) {
    return MetadataTable.of(TableRegistry.STARTED, Codec.UUID, Codec.INT).within(link);
  }
}
