package io.millrace.linking.ledger;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.LinkGap;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import io.millrace.metadata.link.LinkedTopic;
import java.util.ArrayList;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The part of a ledger that lists the offsets that a mirror lacks. A leader stores an entry before
/// it changes its log. Keys are `LINK TOPIC-ID PARTITION`.
public record Gaps(MetadataImage image, Link link) {
  /// Arrays of [LinkGap].
  static final String TABLE = "gaps";

  /// The offset that a partition had reached before it was emptied for a new copy.
  static final String RECOPIES = "recopies";

  /// By `LINK TOPIC-ID`: the topic's last `sinceLeaderEpoch` in which all its partitions have been
  /// fetched.
  static final String STARTED = "started";

  private static final Logger LOG = LoggerFactory.getLogger(Gaps.class);
  private static final int MAX_PER_PARTITION = 20;

  public List<LinkGap> all() {
    return Ledger.rows(image, TABLE, link.name()).values().stream()
        .flatMap(json -> parse(json).stream())
        .toList();
  }

  /// Empty if the range is empty or already listed. It replaces a gap that it extends.
  public List<LinkUpdate> add(TopicIdPartition id, long from, long to, long nowMs) {
    List<LinkGap> gaps = new ArrayList<>(parse(LinkStore.get(image, TABLE, key(id))));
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
    return List.of(LinkUpdate.of(Put.of(image, TABLE, key(id), ApiJson.write(gaps))));
  }

  public List<LinkUpdate> acknowledge() {
    return Ledger.rows(image, TABLE, link.name()).entrySet().stream()
        .map(row ->
            LinkUpdate.of(
                Put.of(
                    image,
                    TABLE,
                    row.getKey(),
                    ApiJson.write(
                        parse(row.getValue()).stream().map(Gaps::acknowledged).toList()))))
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
    return LinkStore.get(image, STARTED, link.name() + " " + topicId) != null;
  }

  /// Whether this cluster was the topic's primary, and not all partitions have matched the source
  /// since.
  public boolean isHealing(LinkedTopic topic) {
    return topic.isFormerPrimary()
        && !String.valueOf(topic.sinceLeaderEpoch())
            .equals(LinkStore.get(image, STARTED, link.name() + " " + topic.topicId()));
  }

  public boolean hasUnmatchedWrites(PartitionLink.Position log) {
    return log.endsWithLocalWrites() && isHealing(log.topic());
  }

  /// Adds the topics that have started, and removes those that have left the link.
  public List<LinkUpdate> updateStarted(Map<TopicPartition, LinkedPartitionStatus> logs) {
    List<LinkUpdate> updates = new ArrayList<>();
    Map<String, String> obsolete = Ledger.rows(image, STARTED, link.name());
    link.topics(image)
        .forEach((name, topic) -> {
          String key = link.name() + " " + topic.topicId();
          String since = String.valueOf(topic.sinceLeaderEpoch());
          if (!since.equals(obsolete.remove(key))
              && image.topics().getTopic(name).partitions().keySet().stream()
                  .allMatch(index ->
                      logs.get(new TopicPartition(name, index)) instanceof LinkedPartitionStatus log
                          && log.verified())) {
            updates.add(LinkUpdate.of(Put.of(image, STARTED, key, since)));
          }
        });
    obsolete.keySet().forEach(key -> updates.add(LinkUpdate.of(Put.of(image, STARTED, key, null))));
    return updates;
  }

  public LinkUpdate startRecopy(TopicIdPartition id, long reached) {
    return LinkUpdate.of(
        Put.of(image, RECOPIES, key(id), String.valueOf(Math.max(reached, recopyEnd(id)))));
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
        .map(id -> LinkUpdate.of(Put.of(image, RECOPIES, key(id), null)))
        .toList();
  }

  private Stream<TopicIdPartition> recopies() {
    return LinkStore.isEmpty(image, RECOPIES)
        ? Stream.empty()
        : link.partitions(image).stream().filter(id -> recopyEnd(id) >= 0);
  }

  private long recopyEnd(TopicIdPartition id) {
    return LinkStore.get(image, RECOPIES, key(id)) instanceof String offset
        ? Long.parseLong(offset)
        : -1;
  }

  private static List<LinkGap> parse(@Nullable String json) {
    return json == null ? List.of() : List.of(ApiJson.read(LinkGap[].class, json));
  }

  private String key(TopicIdPartition id) {
    return link.name() + " " + id.topicId() + " " + id.partition();
  }
}
