package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.Ledger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Judges the brokers' files. Clients read only from leaders, so they miss a follower's loss.
final class Replicas {
  private Replicas() {}

  /// No broker may keep the log of a partition that it does not replicate.
  static void checkFreed(Cluster cluster) {
    for (Host host : cluster.brokers()) {
      Wait.until(host + " frees its disks", () -> surplusLogs(cluster, host), List::isEmpty);
    }
  }

  private static List<String> surplusLogs(Cluster cluster, Host host) {
    var replicas = cluster.replicasOn(host).stream().map(TopicPartition::toString).toList();
    return host.folders()
        .map(it -> it.getFileName().toString())
        .filter(it -> it.matches(".+-(\\d+|delete|future)") && !it.startsWith("__cluster_metadata"))
        .filter(it -> !replicas.contains(it))
        .toList();
  }

  /// Each replica of these topics must have the required records. They must not be compacted.
  static void checkRecords(Site site, Collection<String> topics) {
    for (Host host : site.primary.brokers()) {
      for (TopicPartition partition : site.primary.replicasOn(host)) {
        if (topics.contains(partition.topic())) {
          Wait.until(
              host + " has the records of " + partition,
              () -> missing(site, host, partition).limit(3).toList(),
              List::isEmpty);
        }
      }
    }
  }

  private static Stream<Ledger.Entry> missing(Site site, Host host, TopicPartition partition)
      throws IOException {
    Path folder = host.folders().filter(it -> it.endsWith("" + partition)).findAny().orElseThrow();
    List<String> segments =
        Stream.of(folder.toFile().list()).filter(it -> it.endsWith(".log")).sorted().toList();
    Set<Ledger.Entry> stored = new HashSet<>();
    for (String segment : segments) {
      var bytes = ByteBuffer.wrap(Files.readAllBytes(folder.resolve(segment)));
      for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
        if (!batch.isControlBatch()) {
          batch.forEach(it -> stored.add(Ledger.Entry.of(partition.partition(), it)));
        }
      }
    }
    boolean tiered = Setup.tieredTopics(site).stream().anyMatch(partition.topic()::startsWith);
    long localStart = tiered ? Long.parseLong(segments.getFirst().replace(".log", "")) : 0;
    return site.ledger.required(partition.topic()).stream()
        .filter(it -> it.partition() == partition.partition() && it.offset() >= localStart)
        .filter(it -> !stored.contains(it));
  }
}
