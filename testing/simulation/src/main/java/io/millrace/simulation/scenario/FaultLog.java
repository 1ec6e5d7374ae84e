package io.millrace.simulation.scenario;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/// The faults that took effect in one cluster, and the leaders of its shared topics, recorded as
/// they happen. A step that was refused or never injected leaves no entry.
public final class FaultLog {
  /// The end of a fault that has not ended.
  public static final long OPEN = Long.MAX_VALUE;

  public record Injection(Fault fault, long fromNanos, long untilNanos) {
    public FaultKind kind() {
      return fault.kind();
    }
  }

  /// All nodes have returned to a backup.
  ///
  /// @param wholeDisks false if only the metadata logs have
  /// @param endOffsets of the logs just before the restore, by folder name
  /// @param survivors the values that every replica of their partition has just after the restore
  public record Restore(
      boolean wholeDisks,
      long backupNanos,
      long restoreNanos,
      Map<String, Long> endOffsets,
      Set<String> survivors) {
    public boolean undoes(long nanos) {
      return backupNanos < nanos && nanos < restoreNanos;
    }
  }

  /// One node, or a part of its disk, has returned to a backup.
  ///
  /// @param folders the names of the folders at or below the restored path
  public record ReplicaRestore(Set<String> folders, long backupNanos, long restoreNanos) {}

  /// A node has begun to lead a partition in a leader epoch.
  ///
  /// @param node an index, as in [Fault]
  public record Leader(TopicPartition partition, int node, int epoch, long fromNanos) {}

  /// A node was seen to lose a part of its copy of a partition, in the log or in the trash.
  ///
  /// @param node its id minus one, as in [Fault]
  /// @param fromOffset the records below it are unaffected. A log may end at its first gap
  /// @param evicted whether the node has deleted it from a nearly full disk
  public record Damage(
      int node, TopicPartition partition, long fromOffset, long nanos, boolean evicted) {}

  private final List<Damage> damages = new ArrayList<>();
  private final Map<TopicPartition, Long> remoteDeletionNanos = new HashMap<>();
  private final List<Leader> leaders = new ArrayList<>();
  private final List<Injection> injections = new ArrayList<>();
  private final List<Restore> restores = new ArrayList<>();
  private final List<ReplicaRestore> replicaRestores = new ArrayList<>();
  private final List<TopicPartition> uncleanElections = new ArrayList<>();
  private final Set<String> cachedTopics = new TreeSet<>();

  public void onWriteCaching(String topic) {
    cachedTopics.add(Topology.sharedName(topic));
  }

  /// Whether the topic with this shared name has ever had `write.caching` in effect.
  public boolean hadWriteCaching(String topic) {
    return cachedTopics.contains(topic);
  }

  /// A fault has left the partition only a leader that may lack committed records.
  public void onUncleanElection(TopicPartition partition) {
    uncleanElections.add(partition);
  }

  public long uncleanElections(TopicPartition partition) {
    return uncleanElections.stream().filter(partition::equals).count();
  }

  public void onInjected(Fault fault, long nanos) {
    boolean isOpen = fault.kind().isIncident() || fault.kind().isLong();
    injections.add(new Injection(fault, nanos, isOpen ? OPEN : nanos + fault.lastsNanos()));
  }

  /// The cluster has recovered from an incident.
  public void onEnded(Fault fault, long nanos) {
    injections.replaceAll(
        it -> it.fault.equals(fault) ? new Injection(fault, it.fromNanos, nanos) : it);
  }

  public void onRestored(Restore restore) {
    restores.add(restore);
  }

  public void onReplicaRestored(ReplicaRestore restore) {
    replicaRestores.add(restore);
  }

  public void onDamage(Damage damage) {
    damages.add(damage);
  }

  public List<Damage> damages() {
    return damages;
  }

  /// The store has deleted a segment of a partition with this shared name.
  public void onRemoteDeletion(TopicPartition partition, long nanos) {
    remoteDeletionNanos.put(partition, nanos);
  }

  public boolean hasRemoteDeletionSince(TopicPartition partition, long nanos) {
    return remoteDeletionNanos.getOrDefault(partition, Long.MIN_VALUE) > nanos;
  }

  public void onLeader(Leader leader) {
    leaders.add(leader);
  }

  public List<Leader> leaders() {
    return leaders;
  }

  public List<Injection> injections() {
    return injections;
  }

  public List<Restore> restores() {
    return restores;
  }

  public List<ReplicaRestore> replicaRestores() {
    return replicaRestores;
  }
}
