package io.millrace.admin.health;

import io.millrace.admin.report.MissingLog;
import io.millrace.admin.text.ByteCount;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/// Log directories that have failed, lack logs, are full or soon will be.
final class DiskHealth {
  /// Below this a large batch or a new segment finds no room, and the metadata log rests.
  static final long FULL_BYTES = 8L << 20;

  /// Both must hold for a warning: 5 % of a large disk are days, and 20 GiB may be all of a small
  /// one.
  private static final double SCARCE_SHARE = 0.05;

  private static final long SCARCE_BYTES = 20L << 30;

  static final String REMEDY =
      "delete topics (millrace topic list shows sizes), shorten retention.ms or retention.bytes, or enlarge the volume";

  private DiskHealth() {}

  static void check(HealthSnapshot snapshot, Findings findings) {
    snapshot
        .stored()
        .known()
        .ifPresent(stored ->
            stored.missing().forEach((broker, logs) -> checkMissing(findings, broker, logs)));
    ClusterFacts cluster = snapshot.cluster();
    for (Node broker : cluster.brokers().values()) {
      var directories = cluster.directories().getOrDefault(broker.id(), Map.of());
      directories.forEach(
          (path, directory) -> check(findings, cluster, broker.id(), path, directory));
      if (directories.isEmpty() && !broker.isFenced()) {
        findings.skip("disks", "broker " + broker.id() + " did not describe its log directories");
      }
    }
  }

  private static void check(
      Findings findings,
      ClusterFacts cluster,
      int broker,
      String path,
      LogDirDescription directory) {
    String where = " on broker " + broker;
    List<Integer> at = List.of(broker);
    if (directory.error() != null) {
      findings.add(
          Problem.of(
                  ProblemKind.DISK_FAILED,
                  "log directory "
                      + path
                      + where
                      + " has failed: "
                      + directory.error().getMessage(),
                  "repair the disk and restart the broker. With a new disk, start it once with --cluster-id")
              .at(at));
      return;
    }
    long usable = directory.usableBytes().orElse(Long.MAX_VALUE);
    long total = directory.totalBytes().orElse(Long.MAX_VALUE);

    if (isFull(directory)) {
      Set<TopicPartition> led = led(cluster, broker, directory);

      findings.add(
          Problem.of(
                  ProblemKind.DISK_FULL,
                  "the volume of " + path + where + " is full: " + ByteCount.text(usable) + " free",
                  REMEDY)
              .on(led)
              .at(at));
    } else if (usable < total * SCARCE_SHARE && usable < SCARCE_BYTES) {
      findings.add(
          Problem.of(
                  ProblemKind.DISK_SCARCE,
                  "the volume of "
                      + path
                      + where
                      + " is nearly full: "
                      + ByteCount.text(usable)
                      + " of "
                      + ByteCount.text(total)
                      + " free",
                  REMEDY)
              .at(at));
    }
  }

  private static void checkMissing(Findings findings, int broker, List<MissingLog> logs) {
    Map<String, List<TopicPartition>> byDirectory = new TreeMap<>();
    logs.forEach(log ->
        byDirectory.computeIfAbsent(log.directory(), _ -> new ArrayList<>()).add(log.partition()));
    byDirectory.forEach((directory, partitions) -> {
      findings.unreadable(partitions);
      findings.unwritable(partitions);
      findings.add(
          Problem.of(
                  ProblemKind.LOG_MISSING,
                  "logs are missing from log directory " + directory + " on broker " + broker,
                  "mount the disk or restore the folders, check log.dirs, and restart the broker."
                      + " To give up their records: millrace partition elect --unclean TOPIC:N")
              .on(partitions)
              .at(List.of(broker)));
    });
  }

  static boolean isFull(LogDirDescription directory) {
    return directory.usableBytes().orElse(Long.MAX_VALUE) < FULL_BYTES;
  }

  private static Set<TopicPartition> led(
      ClusterFacts cluster, int broker, LogDirDescription directory) {
    Set<TopicPartition> led = new LinkedHashSet<>();
    for (TopicPartition partition : directory.replicaInfos().keySet()) {
      Node leader = cluster.leader(partition);
      if (leader != null && leader.id() == broker) {
        led.add(partition);
      }
    }
    return led;
  }
}
