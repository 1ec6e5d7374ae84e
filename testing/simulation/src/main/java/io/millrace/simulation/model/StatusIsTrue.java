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

/// A mirror has the records that its RPO covers. If `health` has no warning at the end, a mirror
/// equals its source, and only one cluster is the primary.
final class StatusIsTrue {
  /// Time for a response in flight to arrive.
  private static final long GRACE_NANOS = 2 * SECOND;

  /// Time for a mirror to learn that a source leader, which still responds, was replaced.
  private static final long LEADER_CHECK_NANOS = 3 * SECOND;

  private final Model model;

  /// By mirror, a trim that overtook it.
  private final Map<String, Attempt> gaps = new TreeMap<>();

  StatusIsTrue(Model model) {
    this.model = model;
  }

  void check(String cluster, long askedNanos, LinkStatus link) {
    long safeNanos = OperatorHistory.safeBefore(askedNanos, link);
    if (safeNanos == 0 || !model.operator.followedRunbook()) {
      return;
    }
    Map<TopicPartition, Long> ends = new LinkedHashMap<>();
    link.topics().stream()
        .filter(topic -> !model.operator.replaced(Topology.sharedName(topic.topic())))
        .flatMap(topic -> topic.partitions().stream())
        .forEach(log ->
            ends.put(
                new TopicPartition(Topology.sharedName(log.topic()), log.partition()),
                sourceEnd(log)));
    for (Write write : model.clients.writes) {
      if (write.offset >= 0
          && write.cluster.equals(link.link().remote())
          && write.offset >= ends.getOrDefault(write.items.getFirst().partition(), Long.MAX_VALUE)
          && model.operator.failoversAffecting(write).isEmpty()
          && !mayBeTruncatedAtSource(write)) {
        if (write.acknowledgedNanos
            < safeNanos - (mayFollowFormerLeader() ? LEADER_CHECK_NANOS : 0)) {
          throw broken(
              cluster
                  + " lacks "
                  + write.items
                  + " at offset "
                  + write.offset
                  + ", but reports "
                  + link);
        }
        if (link.state() == LinkState.PAUSED
            && Objects.equals(link.lag(), 0L)
            && write.acknowledgedNanos < askedNanos - GRACE_NANOS) {
          throw broken(cluster + " reports no lag, but lacks " + write.items);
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

  /// A former primary truncates the records that its successor has deleted, because it cannot
  /// compare them. Its other mirrors then match its shorter log.
  private boolean mayBeTruncatedAtSource(Write write) {
    OperatorHistory operator = model.operator;
    return !operator.isPrimary(write.cluster)
        && (operator.all("delete-records").anyMatch(it -> it.has("topic", write.topic()))
            || Stream.of("retention.ms", "retention.bytes")
                .anyMatch(key -> operator.values(write.topic(), key).findAny().isPresent()));
  }

  private boolean mayFollowFormerLeader() {
    return model.program.scenario().nodes() > 1
        && model.program.steps().stream()
            .anyMatch(it -> it.isFault() && it.action().contains("cut"));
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
        if (link.state() == LinkState.MIRRORING && !view.warnsOfLinks()) {
          ClusterView source = end.view(link.link().remote());
          link.topics()
              .forEach(topic -> {
                String name = Topology.sharedName(topic.topic());
                requireSubset(end, name, source, view);
                requireSubset(end, name, view, source);
              });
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

  /// The two clusters compact independently, and were not read at the same time.
  private static void requireSubset(
      FinalState end, String topic, ClusterView one, ClusterView other) {
    one.logs()
        .forEach((partition, log) -> {
          if (partition.topic().equals(topic) && end.program.topicNames().contains(topic)) {
            Map<Object, Record> expected = new LinkedHashMap<>();
            boolean compacted = end.mayBeCompacted(topic);
            log.records()
                .forEach(
                    record -> expected.put(compacted ? record.key() : record.offset(), record));
            ClusterView.Contents copy = other.log(partition);
            Set<List<Object>> actual =
                copy.records().stream().map(StatusIsTrue::content).collect(Collectors.toSet());
            for (Record record : expected.values()) {
              if (record.offset() >= copy.startOffset()
                  && !actual.contains(content(record))
                  && !(compacted && end.isExpiredTombstone(end.clients.item(record), other))) {
                throw broken(
                        "no warning, although "
                            + other.name()
                            + " lacks offset "
                            + record.offset()
                            + " of "
                            + partition
                            + " in "
                            + one.name())
                    .at(partition);
              }
            }
          }
        });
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
