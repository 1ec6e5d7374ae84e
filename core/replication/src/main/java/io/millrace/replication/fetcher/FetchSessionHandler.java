package io.millrace.replication.fetcher;

import io.millrace.replication.follower.Pipelining;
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
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.FetchMetadata;

/// The client side of an incremental fetch session (KIP-227), for followers and mirrors. Belongs to
/// one fetcher. Several requests may be in flight: each takes the next epoch when it is built.
public final class FetchSessionHandler {

  /// How requests and responses name a partition.
  public record Key(Uuid topicId, int index) {}

  private static final RawTaggedField PIPELINING = new RawTaggedField(Pipelining.TAG, new byte[0]);

  private static final int MAX_CHANGES = 512;

  private final boolean offersPipelining;
  private final Set<Key> members = new LinkedHashSet<>();
  private final Map<Key, FetchPartition> changed = new LinkedHashMap<>();
  private final Set<Key> forgotten = new LinkedHashSet<>();
  private int id = FetchMetadata.INVALID_SESSION_ID;
  private int epoch = FetchMetadata.INITIAL_EPOCH;
  private boolean refused;
  private boolean pipelined;

  public FetchSessionHandler(boolean offersPipelining) {
    this.offersPipelining = offersPipelining;
  }

  /// Whether the next request is expected to create the session.
  boolean isOpening() {
    return epoch == FetchMetadata.INITIAL_EPOCH && !refused;
  }

  /// Whether the leader has created the session. Until then only one request may be in flight.
  boolean hasId() {
    return id != FetchMetadata.INVALID_SESSION_ID;
  }

  /// Whether the leader has agreed to [Pipelining].
  public boolean isPipelined() {
    return pipelined;
  }

  boolean isEmpty() {
    return members.isEmpty();
  }

  /// Whether the next request would add, update or remove a partition.
  boolean hasChanges() {
    return !changed.isEmpty() || !forgotten.isEmpty();
  }

  /// Whether further positions should wait for another request. That needs a pipelined session, or
  /// the prospect of one: other leaders would send the same records again, or none.
  boolean isRequestFull() {
    return changed.size() >= MAX_CHANGES && (hasId() ? pipelined : offersPipelining && !refused);
  }

  /// The leader has no such session: all partitions must be added again.
  public void reset() {
    pipelined = false;
    id = FetchMetadata.INVALID_SESSION_ID;
    epoch = FetchMetadata.INITIAL_EPOCH;
    members.clear();
    changed.clear();
    forgotten.clear();
  }

  /// @param continues whether the position is only an acknowledgement
  public void add(Key key, FetchPartition position, boolean continues) {
    if (continues) {
      position.unknownTaggedFields().add(PIPELINING);
    }
    forgotten.remove(key);
    members.add(key);
    changed.put(key, position.setPartition(key.index));
  }

  public void forget(Key key) {
    changed.remove(key);
    if (members.remove(key)) {
      forgotten.add(key);
    }
  }

  /// A request with the changes since the last one. Partitions keep their order, which decides
  /// which of them get room in the response.
  public FetchRequestData nextRequest() {
    var request = new FetchRequestData().setSessionId(id).setSessionEpoch(epoch);
    if (offersPipelining) {
      request.unknownTaggedFields().add(PIPELINING);
    }
    List<FetchTopic> topics = request.topics();
    changed.forEach((key, position) -> {
      if (topics.isEmpty() || !topics.getLast().topicId().equals(key.topicId)) {
        topics.add(new FetchTopic().setTopicId(key.topicId));
      }
      topics.getLast().partitions().add(position);
    });
    List<ForgottenTopic> removed = request.forgottenTopicsData();
    for (Key key : epoch == FetchMetadata.INITIAL_EPOCH ? List.<Key>of() : forgotten) {
      if (removed.isEmpty() || !removed.getLast().topicId().equals(key.topicId)) {
        removed.add(new ForgottenTopic().setTopicId(key.topicId));
      }
      removed.getLast().partitions().add(key.index);
    }
    changed.clear();
    forgotten.clear();
    epoch = FetchMetadata.nextEpoch(epoch);
    return request;
  }

  /// @return false if the leader has refused to create a session, or has ended an empty one
  public boolean onResponse(FetchResponseReader response) {
    refused = response.sessionId() == FetchMetadata.INVALID_SESSION_ID && !hasId();
    pipelined = response.heldNanos() >= 0;
    id = response.sessionId();
    return hasId();
  }
}
