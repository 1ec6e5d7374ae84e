package io.millrace.linking.coordinator;

import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.SwitchOffsets.PartitionEnd;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.Link;
import io.millrace.linking.tail.SideTopicSaver;
import io.millrace.metadata.link.LinkedTopic;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;

/// Reports mirrored records that the source no longer has. Unlike a failover's tail, no operator
/// expects them in the side topics.
public record LostRecords(LinkHost host, Link link) {

  public long count() {
    return SideTopicSaver.saved(host.image(), link.name()).stream()
        .filter(this::wasMirrored)
        .filter(tail -> !precedesSwitch(tail))
        .mapToLong(tail -> tail.records() - tail.unverifiedRecords())
        .sum();
  }

  CompletableFuture<?> report() {
    long records = count();
    return records == 0
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(
            new InvalidRequestException(
                "The source has lost "
                    + records
                    + " mirrored record(s). See the report, replay those that you need, and delete the side topics."));
  }

  /// This cluster's own writes have leader epochs from before it became the mirror. A mirror that
  /// was replaced has no such epochs.
  private boolean wasMirrored(SavedTail tail) {
    return !tail.ownWrites()
        && LinkedTopic.of(host.image(), tail.topic()) instanceof LinkedTopic topic
        && tail.recordsByLeaderEpoch().keySet().stream()
            .anyMatch(epoch -> epoch >= topic.sinceLeaderEpoch());
  }

  /// A third cluster of a mesh may have mirrored more than the one that took over.
  private boolean precedesSwitch(SavedTail tail) {
    var id = new TopicPartition(tail.topic(), tail.partition());
    return link.isMesh()
        && host.ledger(link).switches().stream()
            .filter(it -> it.from() == LinkState.DEMOTED)
            .flatMap(it -> it.partitions().stream())
            .anyMatch(end -> end.partition().equals(id) && beginsBy(tail, end));
  }

  /// The switch offset is a high watermark, which can be too low just after a restart.
  private static boolean beginsBy(SavedTail tail, PartitionEnd end) {
    return (end.sourceEndOffset() instanceof Long offset && tail.fromOffset() <= offset)
        || (end.lastLeaderEpoch() instanceof Integer last
            && tail.recordsByLeaderEpoch().keySet().stream().anyMatch(epoch -> epoch <= last));
  }
}
