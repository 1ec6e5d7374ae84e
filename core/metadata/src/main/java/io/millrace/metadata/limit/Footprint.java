package io.millrace.metadata.limit;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// What one topic counts against the limits of its prefixes.
///
/// @param replicas the number of replicas of each partition, after any running reassignment
/// @param replicaBytes what each replica may keep on disk; negative if that is unlimited
public record Footprint(List<Integer> replicas, long replicaBytes) {

  /// Of a topic that does not exist.
  public static final Footprint NONE = new Footprint(List.of(), 0);

  /// The broker settings that [Defaults#replicaBytes] reads.
  public static final Set<String> DEFAULT_KEYS =
      Set.of("log.retention.bytes", "log.local.retention.bytes", "log.cleanup.policy");

  /// The broker settings that topics inherit. Those of single brokers do not count.
  ///
  /// @param cluster the dynamic settings of all brokers
  /// @param node this node's static configuration
  public record Defaults(Map<String, String> cluster, Map<String, ?> node) {

    /// Compaction bounds nothing, so a compacted topic declares its size in `retention.bytes`.
    ///
    /// @param topic its own settings
    public long replicaBytes(Map<String, String> topic) {
      long local = bytes(topic, "local.retention.bytes");
      if (local >= 0
          && Boolean.parseBoolean(topic.getOrDefault("remote.storage.enable", "").trim())
          && !Boolean.parseBoolean(topic.getOrDefault("remote.log.copy.disable", "").trim())) {
        return local;
      }
      return "".equals(value(topic, "cleanup.policy")) ? -1 : bytes(topic, "retention.bytes");
    }

    private long bytes(Map<String, String> topic, String key) {
      try {
        return Long.parseLong(Objects.requireNonNullElse(value(topic, key), "-1"));
      } catch (NumberFormatException _) {
        // A controller stores the defaults of brokers without validating them.
        return -1;
      }
    }

    private @Nullable String value(Map<String, String> topic, String key) {
      Object value = topic.get(key);
      if (value == null) {
        value = cluster.get("log." + key);
      }
      if (value == null) {
        value = node.get("log." + key);
      }
      return value == null ? null : value.toString().trim();
    }
  }

  public static Footprint of(
      int partitions, IntFunction<PartitionRegistration> partition, long replicaBytes) {
    return new Footprint(
        IntStream.range(0, partitions)
            .mapToObj(partition)
            .map(it -> it.replicas.length - it.removingReplicas.length)
            .toList(),
        replicaBytes);
  }

  public Footprint withMorePartitions(int added, int replicationFactor) {
    List<Integer> all = new ArrayList<>(replicas);
    all.addAll(Collections.nCopies(added, replicationFactor));
    return new Footprint(all, replicaBytes);
  }

  boolean isUnlimited() {
    return replicaBytes < 0;
  }

  long totalReplicas() {
    return replicas.stream().mapToLong(Integer::longValue).sum();
  }

  /// 0 if it is unlimited. Clients choose the factors, so the product may exceed 64 bits.
  public BigInteger diskBytes() {
    return BigInteger.valueOf(Math.max(0, replicaBytes))
        .multiply(BigInteger.valueOf(totalReplicas()));
  }
}
