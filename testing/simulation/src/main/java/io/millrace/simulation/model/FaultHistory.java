package io.millrace.simulation.model;

import static io.millrace.simulation.program.Step.MS;
import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultLog;
import io.millrace.simulation.scenario.FaultLog.Damage;
import io.millrace.simulation.scenario.FaultLog.Injection;
import io.millrace.simulation.scenario.FaultLog.Leader;
import io.millrace.simulation.scenario.FaultLog.Restore;
import io.millrace.simulation.scenario.Topology;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// The faults that took effect in all clusters.
public final class FaultHistory {
  /// The time for a committed change to reach all brokers of a healthy cluster.
  private static final long PROPAGATION_NANOS = 2 * SECOND;

  /// The same after a fault, with elections and reconnections.
  private static final long RECOVERY_NANOS = 10 * SECOND;

  /// These change the identity or the history of a whole cluster, which stops its links.
  private static final Set<FaultKind> REPLACEMENTS =
      EnumSet.of(
          FaultKind.RESTORE_CLUSTER,
          FaultKind.RESTORE_METADATA,
          FaultKind.LOST_QUORUM,
          FaultKind.EMPTY_CLUSTER,
          FaultKind.EMPTY_VOTERS);

  private static final Set<FaultKind> WRONG_CLOCKS =
      EnumSet.of(
          FaultKind.CLOCK_JUMP,
          FaultKind.WRONG_CLOCK,
          FaultKind.COORDINATOR_CLOCK,
          FaultKind.SUSPEND);

  private final Map<String, FaultLog> logs = new TreeMap<>();
  private final Map<String, FaultLog> replicaRestores = new TreeMap<>();

  public void add(String cluster, FaultLog log) {
    logs.put(cluster, log);
    addReplicaRestores(cluster, log);
  }

  /// For a model in which no other fault excuses anything but a wrong checksum.
  public void addReplicaRestores(String cluster, FaultLog log) {
    replicaRestores.put(cluster, log);
  }

  /// Whether a replica of the partition has returned to a backup from before the accepted command,
  /// and did so after that was sent.
  boolean restoreUndoes(String cluster, Attempt command, TopicPartition partition) {
    String folder = Topology.sharedName(partition.toString());
    return replicaRestores.get(cluster) instanceof FaultLog log
        && log.replicaRestores().stream()
            .anyMatch(it ->
                it.folders().stream().map(Topology::sharedName).anyMatch(folder::equals)
                    && it.backupNanos() < command.acceptedNanos
                    && command.sentNanos < it.restoreNanos());
  }

  boolean hasRemoteDeletionSince(String cluster, TopicPartition partition, long nanos) {
    return logs.get(cluster) instanceof FaultLog log
        && log.hasRemoteDeletionSince(partition, nanos);
  }

  Stream<Injection> all() {
    return logs.values().stream().flatMap(log -> log.injections().stream());
  }

  Stream<Injection> in(String cluster) {
    return logs.get(cluster) instanceof FaultLog log ? log.injections().stream() : Stream.empty();
  }

  /// What the faults were seen to destroy that ended after a write began, and from which the
  /// cluster had not recovered before its removal. A power failure counts only for a topic that
  /// opted out of syncing.
  Stream<Damage> damages(String cluster, long beganNanos, long removedNanos) {
    if (!(logs.get(cluster) instanceof FaultLog log)) {
      return Stream.empty();
    }
    return in(cluster)
        .filter(fault -> beganNanos < fault.untilNanos() && removedNanos < recoveredNanos(fault))
        .flatMap(fault ->
            log.damages().stream()
                .filter(it ->
                    fault.kind().destroysFiles(log.hadWriteCaching(it.partition().topic()))
                        && (it.node() == fault.fault().node()
                            || fault.kind() == FaultKind.MEMBERSHIP)
                        && fault.fromNanos() <= it.nanos()
                        && it.nanos() < recoveredNanos(fault)));
  }

  Stream<Injection> replacements(String cluster) {
    return in(cluster).filter(it -> REPLACEMENTS.contains(it.kind()));
  }

  boolean hasWrongClock(String cluster) {
    return in(cluster).anyMatch(it -> WRONG_CLOCKS.contains(it.kind()));
  }

  boolean hasCorruptedBatches(String cluster) {
    return replicaRestores.get(cluster) instanceof FaultLog log
        && log.injections().stream().anyMatch(it -> it.kind().corruptsBatches());
  }

  boolean hasReplacedCluster() {
    return all().anyMatch(it -> REPLACEMENTS.contains(it.kind()));
  }

  Stream<Restore> restores() {
    return logs.values().stream().flatMap(log -> log.restores().stream());
  }

  Stream<Restore> restores(String cluster) {
    return logs.get(cluster) instanceof FaultLog log ? log.restores().stream() : Stream.empty();
  }

  Stream<Restore> diskRestores(String cluster) {
    return restores(cluster).filter(Restore::wholeDisks);
  }

  /// Whether the record's cluster committed it after a backup of all disks, and then returned to
  /// that backup. A late acknowledgement does not excuse a record that all replicas still have.
  boolean undid(Write.Item item) {
    Write write = item.write();
    long sentNanos =
        write.isTransaction()
            ? write.beganNanos
            : Math.max(write.beganNanos, item.placement().sentNanos());
    return diskRestores(write.cluster)
        .anyMatch(it ->
            write.acknowledgedNanos > it.backupNanos()
                && sentNanos < it.restoreNanos()
                && (write.isTransaction() || !it.survivors().contains(item.value())));
  }

  /// When a change that was committed at this time has reached every broker.
  long propagatedNanos(long committedNanos) {
    long nanos = plus(committedNanos, PROPAGATION_NANOS);
    for (Injection it : all().sorted(Comparator.comparingLong(Injection::fromNanos)).toList()) {
      if (it.fromNanos() < nanos && recoveredNanos(it) > committedNanos) {
        nanos = Math.max(nanos, recoveredNanos(it));
      }
    }
    return nanos;
  }

  private List<Leader> leaders(String cluster) {
    return logs.get(cluster) instanceof FaultLog log ? log.leaders() : List.of();
  }

  /// The first change of a leader that some broker may not know of at this time, or else this time.
  long unannouncedElectionNanos(String cluster, long nanos) {
    return leaders(cluster).stream()
        .filter(it -> it.epoch() > 0 && it.fromNanos() < nanos)
        .mapToLong(Leader::fromNanos)
        .filter(electedNanos -> propagatedNanos(electedNanos) > nanos)
        .findFirst()
        .orElse(nanos);
  }

  /// Whether the cluster may not have recovered from all its faults at this time, or has had one
  /// since.
  public static boolean anyAffects(FaultLog log, long nanos) {
    return log.injections().stream().anyMatch(it -> nanos < recoveredNanos(it));
  }

  static long recoveredNanos(Injection injection) {
    return plus(injection.untilNanos(), RECOVERY_NANOS);
  }

  /// Keeps [Write#NEVER].
  static long plus(long nanos, long durationNanos) {
    return Math.min(nanos, Write.NEVER - durationNanos) + durationNanos;
  }

  /// The most that jumps and drifts have moved two wall clocks apart.
  public long clockErrorNanos() {
    return all().map(Injection::fault).mapToLong(FaultHistory::clockErrorNanos).sum();
  }

  private static long clockErrorNanos(Fault fault) {
    return switch (fault.kind()) {
      case CLOCK_JUMP -> Math.abs(fault.clockJumpMs()) * MS;
      case CLOCK_DRIFT -> fault.lastsNanos() / 1_000_000 * Math.abs(fault.clockDriftPpm());
      default -> 0;
    };
  }

  /// The longest that a wall clock can have measured between these times.
  long elapsedMs(long fromNanos, long toNanos) {
    boolean suspended =
        all()
            .anyMatch(it ->
                it.kind() == FaultKind.SUSPEND
                    && it.fromNanos() < toNanos
                    && fromNanos < it.untilNanos());
    return (toNanos - fromNanos + clockErrorNanos()) / MS
        + (suspended ? FaultKind.SHORT_SUSPEND.toMillis() : 0);
  }

  long ageMs(Write write, long nanos) {
    return elapsedMs(write.beganNanos, nanos);
  }
}
