package io.millrace.console.health;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Whether everybody can write and read, and if not, why.
///
/// @param partitions how many there are
/// @param unwritable those that take no records with `acks=all`
/// @param unreadable those that give none
/// @param problems the blocking ones first
public record Diagnosis(
    int partitions,
    Set<TopicPartition> unwritable,
    Set<TopicPartition> unreadable,
    List<Problem> problems) {
  private static final Set<String> CHRONIC =
      Set.of(
          "disk_scarce",
          "clock",
          "hot_partition",
          StoredRecords.STORE_FAILS,
          StoredRecords.CORRUPT);

  /// Judges a cluster.
  ///
  /// @param quorum null where no controller is active
  /// @param minInSync `min.insync.replicas` by topic; topics that are whole may be missing
  public static Diagnosis of(
      ClusterFacts cluster, @Nullable QuorumView quorum, Map<String, Integer> minInSync) {
    var brokers = new BrokerHealth(cluster, quorum);
    var partitions = new PartitionHealth(cluster, brokers, minInSync);
    var disks = new DiskHealth(cluster);
    List<Problem> found = new ArrayList<>();
    found.addAll(brokers.problems());
    found.addAll(partitions.problems());
    found.addAll(disks.problems());
    Set<TopicPartition> unwritable = new LinkedHashSet<>(partitions.unwritable());
    unwritable.addAll(disks.unwritable());
    List<Problem> sorted = new ArrayList<>(found.stream().filter(Problem::blocking).toList());
    sorted.addAll(found.stream().filter(problem -> !problem.blocking()).toList());
    return new Diagnosis(cluster.partitionCount(), unwritable, partitions.unreadable(), sorted);
  }

  /// Whether a broker refuses writes for want of room.
  ///
  /// @param directories of that broker
  public static boolean hasFullDisk(Map<String, LogDirDescription> directories) {
    return directories.values().stream().anyMatch(DiskHealth::isFull);
  }

  /// The same with further warnings.
  public Diagnosis with(List<Problem> warnings) {
    List<Problem> all = Stream.concat(problems.stream(), warnings.stream()).toList();
    return new Diagnosis(partitions, unwritable, unreadable, all);
  }

  /// Whether everybody can write and read, and still can after the next election.
  public boolean healthy() {
    return problems.stream().noneMatch(Problem::blocking);
  }

  /// Whether, beyond that, every broker and voter is there and every replica in sync. A disk that
  /// fills up, a wrong clock, a hot partition or a fault of old records is no reason to stop a
  /// rolling restart.
  public boolean whole() {
    return problems.stream().allMatch(problem -> CHRONIC.contains(problem.kind()));
  }

  /// Whether a broker counts as running, but does not answer.
  public boolean hasSilentBroker() {
    return problems.stream().anyMatch(problem -> problem.kind().equals("broker_silent"));
  }

  /// For programs.
  public Map<String, Object> toJson() {
    return Problem.object(
        "healthy", healthy(),
        "writable", unwritable.isEmpty(),
        "readable", unreadable.isEmpty(),
        "unwritable", unwritable.size(),
        "unreadable", unreadable.size(),
        "problems", problems.stream().map(Problem::toJson).toList());
  }

  /// For people: the verdict, then each problem with its remedy.
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(verdict());
    problems.forEach(problem -> problem.addTo(lines));
    return lines;
  }

  /// The verdict in a line.
  public String verdict() {
    if (unwritable.isEmpty() && unreadable.isEmpty()) {
      String all = "all " + partitions + " partitions can be written and read";
      return (healthy() ? "healthy: " : "NOT healthy: ") + all;
    }
    return "NOT healthy: of "
        + partitions
        + " partitions, "
        + unwritable.size()
        + " cannot be written and "
        + unreadable.size()
        + " cannot be read";
  }
}
