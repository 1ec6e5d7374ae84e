package io.millrace.toolkit.load.client;

import io.millrace.toolkit.load.wire.Responses;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;

/// The OffsetForLeaderEpoch request that a Java consumer sends to a new leader (KIP-320). Its round
/// trip and its errors are part of the latency. The offsets in the response are not used, since
/// [SequenceCheck] finds a truncation.
final class Validation {
  /// Earlier versions are only for brokers.
  private static final short MIN_VERSION = 3;

  private final Map<Integer, Requested> inFlight = new HashMap<>(0);
  private short version;

  private record Requested(Subscription subscription, int epoch) {}

  void onVersions(ApiVersionsResponseData versions) {
    ApiKeys api = ApiKeys.OFFSET_FOR_LEADER_EPOCH;
    var offered = versions.apiKeys().find(api.id);
    version = offered == null ? 0 : (short) Math.min(api.latestVersion(), offered.maxVersion());
  }

  /// Appends a request if any subscription has a new leader epoch.
  boolean tryBegin(Connection connection, List<Subscription> subscriptions, ByteBuffer out) {
    var topic = new OffsetForLeaderTopic().setTopic(connection.loop.leaders.topic);
    for (Subscription it : subscriptions) {
      if (version >= MIN_VERSION && it.leaderEpoch > it.validatedEpoch) {
        inFlight.put(it.partition, new Requested(it, it.leaderEpoch));
        var partition = new OffsetForLeaderPartition().setPartition(it.partition);
        partition.setCurrentLeaderEpoch(it.leaderEpoch).setLeaderEpoch(it.validatedEpoch);
        topic.partitions().add(partition);
      }
    }
    if (isInFlight()) {
      var request = new OffsetForLeaderEpochRequestData();
      request.setReplicaId(OffsetsForLeaderEpochRequest.CONSUMER_REPLICA_ID).topics().add(topic);
      connection.loop.requests.other(out, version, connection.nextCorrelationId(), request);
    }
    return isInFlight();
  }

  boolean isInFlight() {
    return !inFlight.isEmpty();
  }

  /// Returns the throttle time.
  int onResponse(ByteBuffer in, Consumer<Errors> onError) {
    var response = Responses.other(in, version, new OffsetForLeaderEpochResponseData());
    for (var topic : response.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.errorCode() != Errors.NONE.code()) {
          onError.accept(Errors.forCode(partition.errorCode()));
        } else if (inFlight.get(partition.partition()) instanceof Requested it) {
          it.subscription.validatedEpoch = Math.max(it.subscription.validatedEpoch, it.epoch);
        }
      }
    }
    cancel();
    return response.throttleTimeMs();
  }

  void cancel() {
    inFlight.clear();
  }
}
