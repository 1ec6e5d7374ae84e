package io.millrace.server.balancer;

import io.millrace.admin.balance.TrafficMeter;
import io.millrace.admin.balance.Volume;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The result of a [DiskSurvey].
///
/// @param disks of the brokers that have responded
/// @param directories the online ones of the same brokers
/// @param replicaBytes by partition and broker
/// @param unconfirmed partitions whose elected leader waits to compare its log
/// @param bytesPerSecond a partition's produce rate; 0 if it is unknown
record DiskUsage(
    Map<Integer, Volume> disks,
    Map<Integer, List<Directory>> directories,
    Map<TopicPartition, Map<Integer, Long>> replicaBytes,
    Set<TopicPartition> unconfirmed,
    ToLongFunction<TopicPartition> bytesPerSecond) {

  static final DiskUsage UNKNOWN = new DiskUsage(Map.of(), Map.of(), Map.of(), Set.of(), _ -> 0);

  /// @param floorBytes see [DiskReporter#floorBytes]
  record Directory(
      Volume volume, long floorBytes, boolean cordoned, Set<TopicPartition> replicas) {}

  /// Leaves out offline directories, and copies between directories.
  ///
  /// @param meter takes the sizes as a sample
  static DiskUsage of(
      Map<Integer, DescribeLogDirsResponseData> responses, long nowNanos, TrafficMeter meter) {
    var usage =
        new DiskUsage(
            new TreeMap<>(),
            new TreeMap<>(),
            new HashMap<>(),
            new HashSet<>(),
            meter::bytesPerSecond);
    responses.forEach(usage::add);
    Map<TopicPartition, Long> sizes = new HashMap<>();
    usage.replicaBytes.keySet().forEach(it -> sizes.put(it, usage.bytes(it)));
    meter.sample(nowNanos, sizes);
    return usage;
  }

  private void add(int broker, DescribeLogDirsResponseData response) {
    List<Directory> online = new ArrayList<>();
    for (var directory : response.results()) {
      if (directory.errorCode() != Errors.NONE.code()) {
        continue;
      }
      Set<TopicPartition> replicas = new HashSet<>();
      online.add(
          new Directory(
              new Volume(directory.totalBytes(), directory.usableBytes()),
              DiskReporter.floorBytes(directory),
              directory.isCordoned(),
              replicas));
      for (var topic : directory.topics()) {
        for (var replica : topic.partitions()) {
          if (!replica.isFutureKey() && replica.partitionSize() >= 0) {
            var partition = new TopicPartition(topic.name(), replica.partitionIndex());
            replicas.add(partition);
            replicaBytes
                .computeIfAbsent(partition, _ -> new TreeMap<>())
                .put(broker, replica.partitionSize());
            if (DiskReporter.isUnconfirmedLeader(replica)) {
              unconfirmed.add(partition);
            }
          }
        }
      }
    }
    if (!online.isEmpty()) {
      directories.put(broker, online);
      disks.put(broker, Volume.of(online.stream().map(Directory::volume).toList()));
    }
  }

  boolean hasReplica(TopicPartition partition, int broker) {
    return replicas(partition).containsKey(broker);
  }

  /// The size of the largest replica; 0 if it is unknown.
  long bytes(TopicPartition partition) {
    return replicas(partition).values().stream().mapToLong(Long::longValue).max().orElse(0);
  }

  /// How much this broker's replica is smaller than the largest one.
  long missingBytes(TopicPartition partition, int broker) {
    return bytes(partition) - replicas(partition).getOrDefault(broker, 0L);
  }

  private Map<Integer, Long> replicas(TopicPartition partition) {
    return replicaBytes.getOrDefault(partition, Map.of());
  }
}
