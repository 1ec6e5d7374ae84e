package io.millrace.server.api.metadata;

import static io.millrace.network.request.wire.WireWriter.length;
import static io.millrace.network.request.wire.WireWriter.sizeOfLength;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// Encodes the partitions of a Metadata response straight from the image, as one listener shows
/// them. The bytes are those of Kafka's `KRaftMetadataCache`, without its objects for each
/// partition: all clients ask at once in a failover.
///
/// It serves one image, and caches the bytes of wide topics. Thread-safe.
final class PartitionEncoder {
  private static final int MIN_CACHED_PARTITIONS = 16;

  private static final int FIRST_WITH_ABSENT_REPLICAS = 1;
  private static final int FIRST_WITH_OFFLINE_REPLICAS = 5;
  private static final int FIRST_WITH_LISTENER_NOT_FOUND = 6;
  private static final int FIRST_WITH_EPOCH = 7;
  private static final int FIRST_FLEXIBLE = 9;

  private final ClusterImage cluster;
  private final String listener;
  private final short version;
  private final Map<Uuid, ByteBuffer> cache = new ConcurrentHashMap<>();

  PartitionEncoder(ClusterImage cluster, String listener, short version) {
    this.cluster = cluster;
    this.listener = listener;
    this.version = version;
  }

  /// The topic's partitions, up to the buffer's position; null for a narrow topic. Read-only.
  @Nullable ByteBuffer cached(TopicImage topic) {
    if (topic.partitions().size() < MIN_CACHED_PARTITIONS) {
      return null;
    }
    ByteBuffer cached = cache.get(topic.id());
    if (cached != null) {
      return cached;
    }
    // Not computeIfAbsent: a connection loop must not wait for another thread's encoding.
    int maxBytes =
        topic.partitions().values().stream()
            .mapToInt(it -> size(it.replicas, it.isr, it.replicas))
            .sum();
    ByteBuffer out = ByteBuffer.allocate(maxBytes);
    encode(topic, _ -> out);
    cache.put(topic.id(), out);
    return out;
  }

  /// @param room gives a buffer for so many bytes
  void encode(TopicImage topic, IntFunction<ByteBuffer> room) {
    topic.partitions().forEach((index, partition) -> encode(index, partition, room));
  }

  private void encode(int index, PartitionRegistration partition, IntFunction<ByteBuffer> room) {
    int[] replicas = shown(partition.replicas);
    int[] isr = shown(partition.isr);
    int[] offline = offline(partition);
    Errors error = leaderError(partition.leader);
    int leader = error == Errors.NONE ? partition.leader : MetadataResponse.NO_LEADER_ID;
    if (error == Errors.NONE
        && (replicas.length < partition.replicas.length || isr.length < partition.isr.length)) {
      error = Errors.REPLICA_NOT_AVAILABLE;
    }
    ByteBuffer out = room.apply(size(replicas, isr, offline));
    out.putShort(error.code()).putInt(index).putInt(leader);
    if (version >= FIRST_WITH_EPOCH) {
      out.putInt(partition.leaderEpoch);
    }
    write(out, replicas);
    write(out, isr);
    if (version >= FIRST_WITH_OFFLINE_REPLICAS) {
      write(out, offline);
    }
    if (version >= FIRST_FLEXIBLE) {
      out.put((byte) 0); // tagged fields
    }
  }

  private Errors leaderError(int leaderId) {
    BrokerRegistration leader = cluster.broker(leaderId);
    if (leader != null && leader.listeners().containsKey(listener)) {
      return Errors.NONE;
    }
    return leader != null && version >= FIRST_WITH_LISTENER_NOT_FOUND
        ? Errors.LISTENER_NOT_FOUND
        : Errors.LEADER_NOT_AVAILABLE;
  }

  private int[] shown(int[] brokers) {
    return version >= FIRST_WITH_ABSENT_REPLICAS
        ? brokers
        : Arrays.stream(brokers).filter(id -> reachable(id) != null).toArray();
  }

  private int[] offline(PartitionRegistration partition) {
    int[] offline = Replicas.NONE;
    for (int id : partition.replicas) {
      BrokerRegistration broker = reachable(id);
      if (broker == null || !broker.hasOnlineDir(partition.directory(id))) {
        offline = Replicas.copyWith(offline, id);
      }
    }
    return offline;
  }

  /// Null for a broker that is gone, is fenced or lacks the listener.
  private @Nullable BrokerRegistration reachable(int id) {
    BrokerRegistration broker = cluster.broker(id);
    return broker != null && !broker.fenced() && broker.listeners().containsKey(listener)
        ? broker
        : null;
  }

  private int size(int[] replicas, int[] isr, int[] offline) {
    return Short.BYTES
        + Integer.BYTES * (version >= FIRST_WITH_EPOCH ? 3 : 2)
        + size(replicas)
        + size(isr)
        + (version >= FIRST_WITH_OFFLINE_REPLICAS ? size(offline) : 0)
        + (version >= FIRST_FLEXIBLE ? 1 : 0);
  }

  private int size(int[] brokers) {
    return sizeOfLength(version >= FIRST_FLEXIBLE, brokers.length) + Integer.BYTES * brokers.length;
  }

  private void write(ByteBuffer out, int[] brokers) {
    length(out, version >= FIRST_FLEXIBLE, brokers.length);
    for (int id : brokers) {
      out.putInt(id);
    }
  }
}
