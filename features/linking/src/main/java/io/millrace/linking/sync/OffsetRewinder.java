package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkState;
import io.millrace.coordination.group.GroupCoordinatorHost;
import io.millrace.coordination.group.GroupView;
import io.millrace.coordination.group.ImportedOffset;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations.OffsetRewind;
import io.millrace.linking.state.BrokerOperations.TruncationPoint;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.peer.GroupOffsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lowers the offsets of all groups at one group coordinator before a mirror is truncated. They
/// would otherwise skip the records that replace the truncated ones.
public final class OffsetRewinder {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetRewinder.class);

  private final LinkHost host;
  private final OffsetRewind request;
  private final Map<TopicPartition, Long> limits;

  public OffsetRewinder(LinkHost host, OffsetRewind request) {
    this.host = host;
    this.request = request;
    this.limits = request.limits();
  }

  public CompletableFuture<?> run() {
    return request.shards().isEmpty()
        ? host.broker()
            .groups()
            .shareOffsets()
            .thenComposeAsync(
                groups -> Requests.forAll(groups, it -> rewindShareGroup(GroupOffsets.of(it))),
                host.loop())
        : Requests.forAll(request.shards(), this::rewindShard);
  }

  /// A running consumer would commit its old position again, so members are removed first. The
  /// second removal covers those that have joined before the offsets were lowered.
  private CompletableFuture<Void> rewindShard(int shard) {
    GroupCoordinatorHost coordinator = host.broker().groups();
    Set<String> rewound = new HashSet<>();
    requireCurrent(host.image());
    return coordinator
        .removeMembers(shard, this::isAhead)
        .thenCompose(_ ->
            coordinator.importOffsets(
                shard,
                groups -> {
                  groups.stream().filter(this::isAhead).map(GroupView::id).forEach(rewound::add);
                  return lowered(groups);
                }))
        .thenCompose(_ ->
            rewound.isEmpty()
                ? completedFuture(null)
                : coordinator.removeMembers(shard, group -> rewound.contains(group.id())))
        .whenCompleteAsync((_, _) -> {}, host.loop());
  }

  private boolean isAhead(GroupView group) {
    return group.offsets().entrySet().stream()
        .anyMatch(it -> it.getValue() > limits.getOrDefault(it.getKey(), Long.MAX_VALUE));
  }

  private List<ImportedOffset> lowered(List<GroupView> groups) {
    MetadataImage image = host.image();
    requireCurrent(image);
    List<ImportedOffset> lowered = new ArrayList<>();
    for (GroupView group : groups) {
      group
          .offsets()
          .forEach((id, offset) -> {
            if (limits.get(id) instanceof Long limit && offset > limit) {
              LOG.info("Rewinding group {} in {} from {} to {}", group.id(), id, offset, limit);
              Uuid topicId = image.topics().getTopic(id.topic()).id();
              lowered.add(
                  new ImportedOffset(group.id(), new TopicIdPartition(topicId, id), limit, -1, ""));
            }
          });
    }
    return lowered;
  }

  /// A delayed request must not rewind offsets that were committed for the new records.
  private void requireCurrent(MetadataImage image) {
    for (TruncationPoint point : request.points()) {
      TopicPartition id = point.partition();
      if (!(image.topics().getTopic(id.topic()) instanceof TopicImage topic
          && topic.partitions().get(id.partition()) instanceof PartitionRegistration partition
          && partition.leaderEpoch == point.leaderEpoch())) {
        throw Errors.FENCED_LEADER_EPOCH.exception(
            "Cannot rewind group offsets: the leader epoch of " + id + " has changed.");
      }
    }
  }

  private CompletableFuture<Void> rewindShareGroup(GroupOffsets group) {
    String action = "rewind the share group " + group.group();
    Requests.check(group.error().code(), action);
    Map<TopicPartition, Long> starts = new LinkedHashMap<>();
    for (GroupOffsets.Entry entry : group.entries()) {
      TopicPartition id = entry.partition().topicPartition();
      if (limits.get(id) instanceof Long limit) {
        Requests.check(entry.error().code(), action);
        // A group that starts below the limit may have finished records above it, which the reset
        // discards. A failover removes only records that share groups have not received.
        long start = entry.offset();
        if (start > limit || (start >= 0 && !isFailingOver(id))) {
          starts.put(id, Math.min(start, limit));
        }
      }
    }
    if (starts.isEmpty()) {
      return completedFuture(null);
    }
    requireCurrent(host.image());
    return host.brokers()
        .client()
        .send(host.broker().nodeId(), GroupOffsets.resetShareGroup(group.group(), starts))
        .thenAccept(message -> {
          var response = (AlterShareGroupOffsetsResponseData) message;
          if (response.errorCode() != Errors.NON_EMPTY_GROUP.code()) {
            ShareGroupSync.check(response, action);
          } else if (starts.keySet().stream().allMatch(this::isFailingOver)) {
            // Waiting would cost the failover its closed cut.
            LOG.error(
                "Cannot {} while it has members. Reset it to {}, or it skips records.",
                action,
                starts);
          } else {
            throw Errors.NON_EMPTY_GROUP.exception(
                "Cannot " + action + ". Stop its consumers in this cluster.");
          }
        });
  }

  private boolean isFailingOver(TopicPartition id) {
    return LinkedTopic.of(host.image(), id.topic()) instanceof LinkedTopic topic
        && Link.find(host.image(), topic.link()) instanceof Link link
        && link.state() == LinkState.FAILING_OVER;
  }
}
