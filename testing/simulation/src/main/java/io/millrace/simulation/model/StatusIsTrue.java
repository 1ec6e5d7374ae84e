package io.millrace.simulation.model;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.scenario.Topology;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.record.internal.Record;

/// A mirror has the records that its RPO covers. At the end, a partition equals its source unless
/// its own status says otherwise. Without a warning, only one cluster is the primary.
final class StatusIsTrue {
  /// Time for a response in flight to arrive.
  private static final long GRACE_NANOS = 2 * SECOND;

  private final Model model;

  /// By mirror, a trim that overtook it.
  private final Map<String, Attempt> gaps = new TreeMap<>();

  StatusIsTrue(Model model) {
    this.model = model;
  }

  void check(String cluster, long askedNanos, LinkStatus link) {
    long safeNanos = model.operator.safeBefore(cluster, askedNanos, link);
    if (safeNanos == 0) {
      return;
    }
    Map<TopicPartition, Long> ends = new LinkedHashMap<>();
    link.topics().stream()
        .filter(topic -> !model.operator.replacedByCommand(Topology.sharedName(topic.topic())))
        .flatMap(topic -> topic.partitions().stream())
        .forEach(log ->
            ends.put(
                new TopicPartition(Topology.sharedName(log.topic()), log.partition()),
                sourceEnd(log)));
    for (Write.Item item : model.clients.items.values()) {
      Write write = item.write();
      if (write.cluster.equals(link.link().remote())
          && item.offset() >= ends.getOrDefault(item.partition(), Long.MAX_VALUE)
          && model.operator.failoversAffecting(write).isEmpty()) {
        if (write.completedNanos < safeNanos && !mayBeTruncatedAtSource(item)) {
          throw broken(cluster + " lacks " + item + ", but reports " + link);
        }
        if (link.state() == LinkState.PAUSED
            && Objects.equals(link.lag(), 0L)
            && write.completedNanos < askedNanos - GRACE_NANOS
            && !mayBeTruncatedAtSource(item)) {
          throw broken(cluster + " reports no lag, but lacks " + item);
        }
      }
    }
    model
        .operator
        .all("delete-records")
        .filter(trim ->
            trim.isAt(link.link().remote())
                && trim.acceptedNanos < askedNanos - GRACE_NANOS
                && overtakes(trim, ends))
        .forEach(trim -> gaps.putIfAbsent(cluster, trim));
  }

  /// A restore shortens the source's log, or leaves it to be compared again. A former primary
  /// truncates the records that its successor has deleted, because it cannot compare them. Its
  /// other mirrors then match its shorter log.
  private boolean mayBeTruncatedAtSource(Write.Item item) {
    Write write = item.write();
    OperatorHistory operator = model.operator;
    boolean switched = !operator.switches().isEmpty();
    boolean restored =
        (switched ? model.faults.restores() : model.faults.restores(write.cluster))
            .anyMatch(it ->
                write.acknowledgedNanos > it.backupNanos()
                    && (switched || write.beganNanos < it.restoreNanos()));
    boolean healed =
        !operator.isPrimary(write.cluster)
            && (!operator.followedRunbook()
                || operator.all("delete-records").anyMatch(it -> it.has("topic", write.topic()))
                || Stream.of("retention.ms", "retention.bytes")
                    .anyMatch(key -> operator.values(write.topic(), key).findAny().isPresent()));
    return model.excuses.grant(Excuse.TRUNCATED_SOURCE, item.partition(), restored || healed);
  }

  /// At the last contact. The RPO also covers records above the mirror's high watermark.
  private static long sourceEnd(LinkStatus.LinkedPartitionStatus log) {
    return log.sourceEndOffset() instanceof Long end
        ? Math.max(log.endOffset(), end)
        : Long.MAX_VALUE;
  }

  private static boolean overtakes(Attempt trim, Map<TopicPartition, Long> ends) {
    return trim.response instanceof DeleteRecordsResponseData response
        && response.topics().stream()
            .anyMatch(topic ->
                topic.partitions().stream()
                    .anyMatch(it ->
                        it.lowWatermark()
                            > ends.getOrDefault(
                                new TopicPartition(topic.name(), it.partitionIndex()),
                                Long.MAX_VALUE)));
  }

  void check(FinalState end) {
    for (ClusterView view : end.views()) {
      for (LinkStatus link : view.links()) {
        if (link.state() == LinkState.MIRRORING) {
          compare(end, view, link);
        }
        if (link.state() == LinkState.MIRRORING && !view.warnsOfLinks()) {
          if (gaps.get(view.name()) instanceof Attempt trim
              && link.gaps().isEmpty()
              && end.operator.followedRunbook()
              && end.operator.switches().isEmpty()) {
            throw broken("no gap is reported, although " + trim + " overtook " + view.name());
          }
        }
      }
    }
    if (end.primaries().size() > 1
        && end.program.topology() != Topology.PREFIXED
        && end.views().stream().noneMatch(ClusterView::warnsOfLinks)
        && !end.operator.any(it -> it.is("links/delete"))) {
      throw broken(
          "no warning, although these are primaries: "
              + end.primaries().stream().map(ClusterView::name).toList());
    }
  }

  /// A warning spares only the partitions that do not claim to be current.
  private static void compare(FinalState end, ClusterView mirror, LinkStatus link) {
    ClusterView source = end.view(link.link().remote());
    boolean warned = mirror.warnsOfLinks();
    for (LinkStatus.LinkedTopicStatus topic : link.topics()) {
      String name = Topology.sharedName(topic.topic());
      if (!end.program.topicNames().contains(name)
          || (topic.isDeletedAtSource()
              && source.logs().keySet().stream().noneMatch(it -> it.topic().equals(name)))) {
        continue;
      }
      Stream<TopicPartition> partitions =
          warned
              ? topic.partitions().stream()
                  .filter(it ->
                      topic.failure() == null
                          && it.error() == null
                          && it.verified()
                          && Objects.equals(it.lag(), 0L))
                  .map(it -> new TopicPartition(name, it.partition()))
              : Stream.of(source, mirror)
                  .flatMap(it -> it.logs().keySet().stream())
                  .filter(it -> it.topic().equals(name))
                  .distinct();
      partitions.forEach(partition -> {
        requireSubset(end, partition, source, mirror, warned);
        requireSubset(end, partition, mirror, source, warned);
      });
    }
  }

  /// The two clusters compact independently, and were not read at the same time.
  ///
  /// @param warned whether another partition may hold back the mirror's stable offset, and the
  ///   warning may be of a restore
  private static void requireSubset(
      FinalState end,
      TopicPartition partition,
      ClusterView one,
      ClusterView other,
      boolean warned) {
    boolean compacted = end.mayBeCompacted(partition.topic());
    Map<Object, Record> expected = new LinkedHashMap<>();
    one.log(partition)
        .records()
        .forEach(record -> expected.put(compacted ? record.key() : record.offset(), record));
    ClusterView.Contents copy = other.log(partition);
    Set<List<Object>> actual =
        copy.records().stream().map(StatusIsTrue::content).collect(Collectors.toSet());
    for (Record record : expected.values()) {
      Write.Item item = end.clients.item(record);
      if (record.offset() >= copy.startOffset()
          && !actual.contains(content(record))
          && !(compacted && end.isExpiredTombstone(item, other))
          && !end.grant(
              Excuse.LINK_WARNING,
              partition,
              warned && mayDifferWithWarning(end, item, one, other))) {
        throw broken(
                "no warning, although %s lacks offset %s of %s in %s"
                    .formatted(other.name(), record.offset(), partition, one.name()))
            .at(partition);
      }
    }
  }

  /// The record, or one that has replaced it, is not stable yet or was affected by a restore.
  private static boolean mayDifferWithWarning(
      FinalState end, Write.Item item, ClusterView one, ClusterView other) {
    return end.isUnreadable(item, other)
        || end.unlistedNanos(item) != Write.NEVER
        || Stream.concat(
                Stream.of(item),
                end.mayBeCompacted(item.write().topic())
                    ? end.clients.successors(item)
                    : Stream.empty())
            .anyMatch(it ->
                one.hasUnstable(it)
                    || other.hasUnstable(it)
                    || end.faults.undid(it)
                    || end.reusesOffset(it, other));
  }

  /// Compaction encodes a tombstone again, which may change its size.
  private static List<Object> content(Record record) {
    return List.of(
        record.offset(), record.timestamp(), record.key(), ClientHistory.valueOf(record));
  }

  private static InvariantBroken broken(String message) {
    return new InvariantBroken(StatusIsTrue.class, message);
  }
}
