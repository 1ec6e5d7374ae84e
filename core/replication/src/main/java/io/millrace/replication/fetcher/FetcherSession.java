package io.millrace.replication.fetcher;

import io.millrace.replication.follower.FollowerPosition;
import io.millrace.replication.follower.ImpairedFetch;
import io.millrace.replication.follower.Pipelining;
import io.millrace.replication.limits.ReplicationSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.FetchMetadata;

/// The follower's side of an incremental fetch session (KIP-227). Belongs to one [ReplicaFetcher].
///
/// Several requests may be in flight: each takes the next epoch when it is built.
final class FetcherSession {

  private static final RawTaggedField PIPELINING = new RawTaggedField(Pipelining.TAG, new byte[0]);

  private final ReplicationSettings settings;
  private final int brokerId;
  private final Map<FollowedPartition.Key, FetchPartition> named = new LinkedHashMap<>();
  private final Map<Uuid, ForgottenTopic> forgotten = new LinkedHashMap<>();
  private final Set<FollowedPartition.Key> members = new LinkedHashSet<>();
  private int id = FetchMetadata.INVALID_SESSION_ID;
  private int epoch = FetchMetadata.INITIAL_EPOCH;

  /// The leader has no room for a session: every request names all, and waits as others do.
  private boolean sessionless;

  private boolean pipelined;

  FetcherSession(ReplicationSettings settings, int brokerId) {
    this.settings = settings;
    this.brokerId = brokerId;
  }

  /// Whether the leader keeps no session yet, so that a request names all.
  private boolean isFull() {
    return epoch == FetchMetadata.INITIAL_EPOCH;
  }

  /// Whether the leader has agreed to [Pipelining].
  boolean isPipelined() {
    return pipelined;
  }

  boolean isEmpty() {
    return members.isEmpty();
  }

  /// Whether the next request would add, update or remove a partition.
  boolean hasChanges() {
    return !named.isEmpty() || !forgotten.isEmpty();
  }

  /// The leader has forgotten the session: all has to be named again.
  void reset() {
    pipelined = false;
    id = FetchMetadata.INVALID_SESSION_ID;
    epoch = FetchMetadata.INITIAL_EPOCH;
    named.clear();
    forgotten.clear();
    members.clear();
  }

  /// The next request asks for it from this position on.
  ///
  /// @param continues whether the position is only an acknowledgement
  void add(FollowedPartition followed, FollowerPosition position, boolean continues) {
    FollowedPartition.Key key = followed.key;
    ForgottenTopic dropped = forgotten.get(key.topicId());
    if (dropped != null) {
      dropped.partitions().remove((Integer) key.index());
      if (dropped.partitions().isEmpty()) {
        forgotten.remove(key.topicId());
      }
    }
    members.add(key);
    FetchPartition entry =
        new FetchPartition()
            .setPartition(key.index())
            .setCurrentLeaderEpoch(followed.leaderEpoch)
            .setFetchOffset(position.fetchOffset)
            .setLastFetchedEpoch(position.lastFetchedEpoch)
            .setLogStartOffset(position.logStartOffset)
            .setPartitionMaxBytes(
                position.paused ? ImpairedFetch.PAUSED_BYTES : settings.fetchMaxBytes());
    if (continues) {
      entry.unknownTaggedFields().add(PIPELINING);
    }
    named.put(key, entry);
  }

  /// The next request asks for it no more.
  void forget(FollowedPartition.Key key) {
    named.remove(key);
    if (members.remove(key)) {
      forgotten
          .computeIfAbsent(key.topicId(), topicId -> new ForgottenTopic().setTopicId(topicId))
          .partitions()
          .add(key.index());
    }
  }

  /// Whether the leader has created the session. Until then only one request may be in flight.
  boolean hasId() {
    return id != FetchMetadata.INVALID_SESSION_ID;
  }

  /// The request that says what has gathered. The first one is answered at once: until it is, the
  /// session is not known, and no other can follow.
  FetchRequestData next(long brokerEpoch, int maxBytes) {
    FetchRequestData request =
        new FetchRequestData()
            .setReplicaState(new ReplicaState().setReplicaId(brokerId).setReplicaEpoch(brokerEpoch))
            .setMaxWaitMs(isFull() && !sessionless ? 0 : settings.fetchWaitMaxMs())
            .setMinBytes(settings.fetchMinBytes())
            .setMaxBytes(Math.min(maxBytes, settings.fetchResponseMaxBytes()))
            .setSessionId(id)
            .setSessionEpoch(epoch)
            .setTopics(topics())
            .setForgottenTopicsData(isFull() ? List.of() : new ArrayList<>(forgotten.values()));
    if (settings.pipelining()) {
      request.unknownTaggedFields().add(PIPELINING);
    }
    named.clear();
    forgotten.clear();
    epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    return request;
  }

  private List<FetchTopic> topics() {
    Map<Uuid, FetchTopic> topics = new LinkedHashMap<>();
    named.forEach((key, partition) ->
        topics
            .computeIfAbsent(key.topicId(), topicId -> new FetchTopic().setTopicId(topicId))
            .partitions()
            .add(partition));
    return new ArrayList<>(topics.values());
  }

  /// @param responseId 0 if the leader has refused to create a session, or has ended an empty one
  /// @return whether the session exists
  boolean onResponse(int responseId, boolean pipelining) {
    sessionless = responseId == FetchMetadata.INVALID_SESSION_ID && !hasId();
    pipelined = pipelining;
    id = responseId;
    return hasId();
  }
}
