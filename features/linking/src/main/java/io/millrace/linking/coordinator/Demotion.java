package io.millrace.linking.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.admin.link.SwitchOffsets;
import io.millrace.admin.link.SwitchOffsets.PartitionEnd;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.network.request.ErrorResponses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/// Copies the new primary's switch offsets to the former primary. They locate its tails, whichever
/// records either cluster has deleted since.
///
/// @param ends the new primary's log ends at the switch, for the topics that it has recorded
record Demotion(Map<String, Map<Integer, PartitionEnd>> ends) {
  static final Demotion UNKNOWN = new Demotion(Map.of());

  /// Only a temporary failure delays the healing.
  static CompletableFuture<Demotion> read(LinkHost host, Link link, RemoteCluster primary) {
    return primary
        .call(
            PeerOperations.REPORT, new PeerOperations.ReportRequest(link.name(), host.clusterId()))
        .thenApply(report -> of(report.switches(), host.ledger(link).switches()))
        .exceptionallyCompose(failure ->
            ErrorResponses.unwrap(failure) instanceof RetriableException
                    && !Requests.isUnknownOperation(failure)
                ? failedFuture(failure)
                : completedFuture(UNKNOWN));
  }

  /// A promotion from before this cluster's own last switch says nothing about its log. Of the
  /// later ones, the first has changed a topic's role.
  static Demotion of(List<SwitchOffsets> remote, List<SwitchOffsets> own) {
    int known = own.isEmpty() ? -1 : own.getLast().epoch();
    Map<String, Map<Integer, PartitionEnd>> ends = new HashMap<>();
    remote.reversed().stream()
        .takeWhile(it -> it.from() != LinkState.DEMOTED && it.epoch() > known)
        .forEach(promotion ->
            ends.putAll(
                promotion.partitions().stream()
                    .collect(
                        Collectors.groupingBy(
                            it -> it.partition().topic(),
                            Collectors.toMap(it -> it.partition().partition(), it -> it)))));
    return new Demotion(ends);
  }

  /// The former primary's entry in its ledger.
  PartitionEnd entry(LinkedPartitionStatus log) {
    if (!(ends.get(log.topic()) instanceof Map<Integer, PartitionEnd> topic)) {
      return new PartitionEnd(log.id(), log.endOffset(), null, null);
    }
    // A partition that the new primary did not have shares no record with it.
    return topic.get(log.partition()) instanceof PartitionEnd end
        ? new PartitionEnd(log.id(), log.endOffset(), end.endOffset(), end.lastLeaderEpoch())
        : new PartitionEnd(log.id(), log.endOffset(), 0L, null);
  }

  /// The offsets that the former primary has deleted from its tails.
  List<LinkUpdate> gaps(LinkHost host, Link link, Map<TopicPartition, LinkedPartitionStatus> logs) {
    var gaps = new Gaps(host.image(), link);
    List<LinkUpdate> updates = new ArrayList<>();
    for (TopicIdPartition id : link.partitions(host.image())) {
      if (LinkedTopic.of(host.image(), id.topic()) instanceof LinkedTopic topic
          && !topic.isMirror()
          && logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
          && log.startOffset() instanceof Long start
          && entry(log).sourceEndOffset() instanceof Long switchOffset) {
        updates.addAll(gaps.add(id, switchOffset, start, host.nowMs()));
      }
    }
    return updates;
  }
}
