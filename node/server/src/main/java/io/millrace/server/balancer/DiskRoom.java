package io.millrace.server.balancer;

import io.millrace.admin.balance.Plan;
import io.millrace.log.budget.DirectorySpace;
import io.millrace.server.balancer.ClusterState.Partition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.metadata.Replicas;

/// Decides whether a copy fits on one disk of its target. The planners only see the sum of a
/// broker's disks.
///
/// A broker puts a copy on the disk that will then be least full. Kafka and releases before 0.8
/// ignore sizes, so a copy must fit on each of their disks.
final class DiskRoom {
  /// A running copy may pass the limit by this much, so that ordinary growth cancels none.
  private static final int TOLERANCE_PERCENT = 5;

  private static final class Disk {
    final DiskUsage.Directory directory;
    long incomingBytes;

    Disk(DiskUsage.Directory directory) {
      this.directory = directory;
    }

    double percentWith(long bytes) {
      return 100.0
          * (directory.volume().usedBytes() + incomingBytes + bytes)
          / directory.volume().totalBytes();
    }

    boolean fits(long bytes, int percent) {
      return percentWith(bytes) <= percent
          && DirectorySpace.hasRoom(
              directory.volume().totalBytes(),
              directory.volume().usableBytes(),
              Math.max(0, directory.floorBytes()),
              incomingBytes + bytes);
    }
  }

  private record Copy(TopicPartition partition, int broker, long missingBytes) {}

  private final Map<Integer, List<Disk>> disks = new TreeMap<>();
  private final Set<TopicPartition> overflowing = new HashSet<>();
  private final int fullPercent;

  DiskRoom(ClusterState cluster) {
    fullPercent = cluster.settings().fullPercent();
    cluster
        .usage()
        .directories()
        .forEach((broker, directories) ->
            disks.put(
                broker,
                directories.stream().filter(it -> it.volume().isKnown()).map(Disk::new).toList()));
    List<Copy> own = new ArrayList<>();
    for (Partition partition : cluster.partitions()) {
      for (int broker : partition.target()) {
        var copy =
            new Copy(partition.id(), broker, cluster.usage().missingBytes(partition.id(), broker));
        if (partition.ownMove() && Replicas.contains(partition.state().addingReplicas, broker)) {
          own.add(copy);
        } else if (copy.missingBytes > 0) {
          reserve(disksOf(copy), copy.missingBytes);
        }
      }
    }
    // Those that are nearly complete keep their space.
    own.sort(Comparator.comparingLong(Copy::missingBytes));
    for (Copy copy : own) {
      List<Disk> targets = disksOf(copy);
      if (copy.missingBytes == 0
          || targets.stream()
              .allMatch(it -> it.fits(copy.missingBytes, fullPercent + TOLERANCE_PERCENT))) {
        reserve(targets, copy.missingBytes);
      } else {
        overflowing.add(copy.partition);
      }
    }
  }

  /// Whether the balancer's running move of this partition no longer fits.
  boolean overflows(TopicPartition partition) {
    return overflowing.contains(partition);
  }

  boolean fits(int broker, long bytes) {
    return choose(broker, bytes).stream().allMatch(it -> it.fits(bytes, fullPercent));
  }

  boolean fits(Plan.Change change) {
    return added(change).allMatch(it -> fits(it, change.bytes()));
  }

  /// Counts a change in later decisions.
  void reserve(Plan.Change change) {
    added(change).forEach(it -> reserve(choose(it, change.bytes()), change.bytes()));
  }

  private static void reserve(List<Disk> targets, long bytes) {
    targets.forEach(it -> it.incomingBytes += bytes);
  }

  private static Stream<Integer> added(Plan.Change change) {
    return change.to().stream().filter(it -> !change.from().contains(it));
  }

  private List<Disk> disksOf(Copy copy) {
    List<Disk> holding =
        disks.getOrDefault(copy.broker, List.of()).stream()
            .filter(it -> it.directory.replicas().contains(copy.partition))
            .toList();
    return holding.isEmpty() ? choose(copy.broker, copy.missingBytes) : holding;
  }

  /// The disks that the broker may choose for a new copy.
  private List<Disk> choose(int broker, long bytes) {
    List<Disk> open =
        disks.getOrDefault(broker, List.of()).stream()
            .filter(it -> !it.directory.cordoned())
            .toList();
    return open.stream().anyMatch(it -> it.directory.floorBytes() < 0)
        ? open
        : open.stream()
            .min(
                Comparator.comparing((Disk it) -> !it.fits(bytes, 100))
                    .thenComparingDouble(it -> it.percentWith(bytes)))
            .stream()
            .toList();
  }
}
