package io.millrace.linking.mirror;

import io.millrace.linking.partition.PartitionLink;
import io.millrace.log.history.Batch;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.follower.Pipelining;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/// The client side of an incremental fetch session (KIP-227) that offers pipelining.
final class MirrorSession {
  private static final RawTaggedField PIPELINING = new RawTaggedField(Pipelining.TAG, new byte[0]);

  /// Bounds the RPO that an idle link reports.
  private static final int MAX_WAIT_MS = 200;

  /// Large, because Apache Kafka sends one response per round trip.
  static final int MAX_BYTES = 8 << 20;

  private record Reported(long highWatermark, long logStartOffset) {}

  private final Set<MirrorPartition> changed = new LinkedHashSet<>();
  private final Set<MirrorPartition.Key> forgotten = new LinkedHashSet<>();
  private final Map<MirrorPartition.Key, Reported> reported = new HashMap<>();
  private int id = FetchMetadata.INVALID_SESSION_ID;
  private int epoch = FetchMetadata.INITIAL_EPOCH;

  /// The next request states the partition's log end.
  void update(MirrorPartition partition) {
    forgotten.remove(partition.key);
    changed.add(partition);
  }

  void forget(MirrorPartition partition) {
    changed.remove(partition);
    forgotten.add(partition.key);
  }

  void onReported(MirrorPartition.Key key, FetchedPartition fetched) {
    if (fetched.error == Errors.NONE && fetched.highWatermark >= 0) {
      reported.put(key, new Reported(fetched.highWatermark, fetched.logStartOffset));
    } else {
      reported.remove(key);
    }
  }

  /// The entry that an incremental response has omitted: no records, and unchanged offsets.
  @Nullable FetchedPartition omitted(MirrorPartition.Key key) {
    if (!(reported.get(key) instanceof Reported last)) {
      return null;
    }
    var unchanged = new FetchedPartition();
    unchanged.highWatermark = last.highWatermark;
    unchanged.logStartOffset = last.logStartOffset;
    return unchanged;
  }

  /// Without a session at the source, the next request names all partitions.
  void onResponse(int sessionId, Collection<MirrorPartition> all) {
    id = sessionId;
    if (sessionId == FetchMetadata.INVALID_SESSION_ID) {
      epoch = FetchMetadata.INITIAL_EPOCH;
      changed.clear();
      changed.addAll(all);
    }
  }

  FetchRequestData next(int maxBytes, boolean waits) {
    var request =
        new FetchRequestData()
            .setMaxWaitMs(waits ? MAX_WAIT_MS : 0)
            .setMinBytes(1)
            .setMaxBytes(maxBytes)
            .setSessionId(id)
            .setSessionEpoch(epoch);
    request.unknownTaggedFields().add(PIPELINING);
    for (MirrorPartition partition : changed) {
      if (partition.link.position() instanceof PartitionLink.Position position) {
        add(request.topics(), partition, position);
      }
    }
    if (epoch != FetchMetadata.INITIAL_EPOCH) {
      forgotten.forEach(key ->
          request
              .forgottenTopicsData()
              .add(
                  new ForgottenTopic()
                      .setTopicId(key.topicId())
                      .setPartitions(List.of(key.index()))));
    }
    changed.clear();
    forgotten.clear();
    epoch = FetchMetadata.nextEpoch(epoch);
    return request;
  }

  private static void add(
      List<FetchTopic> topics, MirrorPartition partition, PartitionLink.Position position) {
    partition.sentOffset = position.endOffset();
    var entry =
        new FetchRequestData.FetchPartition()
            .setPartition(partition.key.index())
            .setCurrentLeaderEpoch(partition.sourceEpoch)
            .setFetchOffset(position.endOffset())
            .setLastFetchedEpoch(position.lastEpoch())
            .setPartitionMaxBytes(MAX_BYTES);
    if (partition.verification.overlap instanceof Batch last) {
      entry
          .setFetchOffset(last.lastOffset())
          .setPartitionMaxBytes(partition.verification.overlapBytes);
    } else if (partition.verification.isPending()) {
      // The records will be discarded.
      entry.setPartitionMaxBytes(1);
    } else if (partition.streaming) {
      entry.unknownTaggedFields().add(PIPELINING);
    }
    if (topics.isEmpty() || !topics.getLast().topicId().equals(partition.key.topicId())) {
      topics.add(new FetchTopic().setTopicId(partition.key.topicId()));
    }
    topics.getLast().partitions().add(entry);
  }
}
