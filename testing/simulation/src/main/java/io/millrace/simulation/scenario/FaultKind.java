package io.millrace.simulation.scenario;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// What can go wrong in a run.
public enum FaultKind {
  /// `kill -9` of one node; its page cache survives.
  KILL,
  /// One machine loses its power, and its disk what was not synced, or parts of it.
  POWER,
  /// Every node at once is killed, or loses power.
  BLACKOUT,
  /// A clean stop, as in a rolling restart.
  RESTART,
  /// A frozen process: SIGSTOP, or a long collection.
  PAUSE,
  /// One machine, or two, cut off from the others in both directions.
  CUT,
  /// Nothing arrives from one machine at another; the way back works.
  CUT_ONE_WAY,
  /// Every link loses packets.
  LOSS,
  /// One machine's links are slow.
  DELAY,
  /// The connections between two machines break.
  RESET,
  /// One disk takes many times as long.
  SLOW_DISK,
  /// Writes or syncs of one disk fail: its node has to stop.
  DISK_ERROR,
  /// One volume is full for a while.
  DISK_FULL,
  /// A wall clock jumps.
  CLOCK_JUMP,
  /// One machine's clocks, timers included, run faster or slower than the others'.
  CLOCK_DRIFT,
  /// One node dies with its disk, and comes back with an empty one: it joins the quorum anew.
  DISK_LOSS,
  /// A rolling upgrade: all nodes in turn are stopped cleanly and started with other settings.
  UPGRADE,
  /// A voter is taken out of the quorum, and added again later (KIP-853).
  VOTER,
  /// A new broker joins and gets replicas; later it is drained, stopped and unregistered for good,
  /// or it stays.
  MEMBERSHIP,
  /// One bit of a stored batch flips on one node's disk; or the node ends, and bits flip while it
  /// is down.
  BIT_FLIP,
  /// Two nodes do not reach each other, and everybody else reaches both.
  CUT_PAIR,
  /// The device of one log directory of several dies (JBOD). Later its node is started again with
  /// it, or with an empty one.
  DEAD_DIRECTORY,
  /// Reads of one disk fail, all of them or a few: its node has to stop, or to go on without the
  /// log directory that is concerned.
  READ_ERROR,
  /// One machine's links carry little, or one link in one direction.
  BANDWIDTH,
  /// Bits flip in what a node keeps beside its batches, while it runs or is down: indexes,
  /// checkpoints, leader epochs, snapshots of producers.
  INDEX_FLIP,
  /// The links between one node and the others take up to half a second each way.
  SLOW_LINK,
  /// One node's process gets a tenth of a core.
  SLOW_PROCESS,
  /// One disk fails for a moment and is mounted again. Its process ends, and what was not synced is
  /// gone in part, although the machine runs on.
  REMOUNT,
  /// Empty files and `*.deleted` are removed from a running node, and again after a crash.
  CLEANUP,
  /// One machine loses power, and its journal is corrupt or missing at the next start.
  CORRUPT_JOURNAL,
  /// A node starts once without one of its log directories.
  ABSENT_DIRECTORY,
  /// All clients stop sending and reading, and keep their connections open.
  SILENT_CLIENTS,
  /// `__remote_log_metadata` loses its older records, or all of them.
  LOST_CATALOG,
  /// Another program nearly fills one volume for a while. No write fails.
  LOW_SPACE,
  /// A client takes all fetch sessions of one broker, and never uses them.
  ABANDONED_SESSIONS,
  /// A log directory, a partition's folder or the metadata log of one node returns from a backup.
  RESTORE_DIRECTORY,
  /// All directories of one node return from a backup.
  RESTORE_NODE,
  /// The metadata log of every node returns from a backup. The other logs stay.
  RESTORE_METADATA,
  /// All directories of every node return from a backup.
  RESTORE_CLUSTER,
  /// A file of a stopped node is deleted.
  MISSING_FILE,
  /// A file of a stopped node loses its end.
  SHORT_FILE,
  /// A copy of a running node starts at another address.
  CLONE,
  /// A majority of the voters starts with empty disks, and forms a cluster with the same id.
  EMPTY_VOTERS,
  /// All voters do so.
  EMPTY_CLUSTER,
  /// One wall clock is wrong by hours, days or a year.
  WRONG_CLOCK,
  /// One loop stops in the middle of a request, while the node's other loops continue.
  STALL,
  /// Calls to one log directory block for a while.
  HANGING_DISK,
  /// A node crashes and stays down.
  PERMANENT_CRASH,
  /// A node stays cut off from the other nodes, in one direction or both.
  PERMANENT_CUT,
  /// One log directory stays full.
  PERMANENT_FULL_DISK,
  /// A disk stays ten thousand times slower than the others.
  PERMANENT_SLOW_DISK,
  /// Calls to one log directory keep blocking.
  PERMANENT_HANGING_DISK,
  /// Two of a partition's three replicas lose their disks.
  LOST_REPLICAS,
  /// A broker returns from a file-level backup, in place or into new files.
  RESTORE_FILES,
  /// The coordinator of an idle group has a wrong clock.
  COORDINATOR_CLOCK,
  /// All nodes resume after hours or months, which their monotonic clocks have not counted.
  SUSPEND,
  /// A coordinator cannot decode its copy of an idle group's last commit.
  UNREADABLE_COMMIT,
  /// The transaction logs of a node run out of space for short periods.
  FULL_TRANSACTION_LOG,
  /// The quorum is recovered from one voter, and the others return later.
  LOST_QUORUM,
  /// One of two replicas is slow, hangs or is frozen for some seconds, and then the other crashes.
  SECOND_FAILURE,
  /// A broker, or a whole rack, stays down for longer than `balancer.repair.after.ms`. It enables
  /// repairs for the whole run, and needs five nodes.
  LOST_BROKER,
  /// As [#LOST_BROKER], but the only other replica of a partition loses its unsynced records.
  LAST_COPY,
  /// All nodes lose power, and the unsynced part of a transactional topic with `write.caching`.
  CACHED_BLACKOUT;

  /// The length of a [#SUSPEND] in programs with shared topics. After a day, producer state and the
  /// trash would rightly expire.
  public static final Duration SHORT_SUSPEND = Duration.ofHours(12);

  /// The kinds that `all` selects.
  public static EnumSet<FaultKind> general() {
    return EnumSet.range(KILL, LOST_CATALOG);
  }

  /// The incidents that explorations combine with separate workloads. Programs with shared topics
  /// get the others too.
  public static List<FaultKind> exploredIncidents() {
    return List.of(
        RESTORE_DIRECTORY,
        RESTORE_NODE,
        MISSING_FILE,
        SHORT_FILE,
        CLONE,
        EMPTY_VOTERS,
        EMPTY_CLUSTER,
        WRONG_CLOCK,
        STALL,
        HANGING_DISK,
        PERMANENT_CRASH,
        PERMANENT_CUT,
        CACHED_BLACKOUT);
  }

  /// Whether it has several phases. A cluster has one incident at a time. Drawn from a separate
  /// stream.
  public boolean isIncident() {
    return compareTo(RESTORE_DIRECTORY) >= 0;
  }

  public boolean enablesRepairs() {
    return this == LOST_BROKER || this == LAST_COPY;
  }

  /// Whether it only delays messages and operations: every process keeps running, with all its
  /// data.
  public boolean onlyDelays() {
    return switch (this) {
      case PAUSE,
          CUT,
          CUT_ONE_WAY,
          CUT_PAIR,
          LOSS,
          DELAY,
          RESET,
          BANDWIDTH,
          SLOW_DISK,
          SLOW_LINK,
          SLOW_PROCESS,
          CLOCK_DRIFT,
          SILENT_CLIENTS ->
          true;
      default -> false;
    };
  }

  /// Whether it blocks single loops. With few loops, that resembles a frozen process.
  public boolean blocksLoop() {
    return this == STALL || this == HANGING_DISK || this == PERMANENT_HANGING_DISK;
  }

  /// Whether it destroys every copy of recent state, so that running clients cannot continue.
  public boolean destroysCluster() {
    return this == RESTORE_METADATA || this == RESTORE_CLUSTER;
  }

  /// Whether it can destroy files of its node, and so that node's copy of the trash.
  ///
  /// @param writeCaching whether the topic has ever had that setting
  public boolean destroysFiles(boolean writeCaching) {
    return switch (this) {
      case POWER, REMOUNT -> writeCaching;
      case DISK_LOSS, DISK_ERROR, DISK_FULL, LOW_SPACE, PERMANENT_FULL_DISK, MEMBERSHIP -> true;
      case DEAD_DIRECTORY, ABSENT_DIRECTORY, CORRUPT_JOURNAL, BIT_FLIP, INDEX_FLIP -> true;
      case RESTORE_DIRECTORY, RESTORE_NODE, MISSING_FILE, SHORT_FILE -> true;
      default -> false;
    };
  }

  /// Whether a broker may serve batches with a wrong checksum afterwards.
  public boolean corruptsBatches() {
    return this == BIT_FLIP || this == CORRUPT_JOURNAL;
  }

  /// Caused from outside the node's process. Drawn from a separate stream, and not among the usual.
  public boolean isExternal() {
    return switch (this) {
      case CLEANUP, CORRUPT_JOURNAL, ABSENT_DIRECTORY, SILENT_CLIENTS, LOST_CATALOG -> true;
      case LOW_SPACE, ABANDONED_SESSIONS -> true;
      default -> false;
    };
  }

  /// What takes long and comes seldom. Drawn from a stream of its own, and not among the usual
  /// kinds: seeds that tests rely on were chosen without.
  public boolean isLong() {
    return this == UPGRADE || this == VOTER || this == MEMBERSHIP;
  }

  /// What nobody notices at once. Drawn from a stream of its own, too, and not among the usual.
  public boolean isSilent() {
    return this == BIT_FLIP || this == INDEX_FLIP;
  }

  /// What leaves most of a thing working. Drawn from a stream of its own, too, and not among the
  /// usual.
  public boolean isPartial() {
    return switch (this) {
      case CUT_PAIR, DEAD_DIRECTORY, READ_ERROR, BANDWIDTH, REMOUNT -> true;
      default -> false;
    };
  }

  /// What makes a thing slow and nothing worse, for minutes where little else is drawn. Drawn from
  /// a stream of its own, too, and not among the usual.
  public boolean isSlow() {
    return this == SLOW_LINK || this == SLOW_PROCESS;
  }

  /// Whether nothing happens but that things are slow, and that nodes end and come back. Then it
  /// can be told who must not be taken for dead.
  public static boolean areMostlySlow(Set<FaultKind> kinds) {
    return kinds.stream().anyMatch(FaultKind::isSlow)
        && kinds.stream().allMatch(kind -> kind.isSlow() || kind == KILL || kind == RESTART);
  }

  /// Whether a node answers late or not at all for it, although it runs and its links are whole. A
  /// frozen process says so itself (`Disturbances`).
  public boolean isFeltByClients() {
    return switch (this) {
      case CLOCK_JUMP, SLOW_DISK, DISK_ERROR, READ_ERROR, DISK_FULL, DEAD_DIRECTORY -> true;
      case SLOW_PROCESS, LOW_SPACE -> true;
      default -> false;
    };
  }

  /// Whether it is drawn from the stream of what usually goes wrong.
  public boolean isUsual() {
    return !isLong() && !isSilent() && !isPartial() && !isSlow() && !isExternal() && !isIncident();
  }

  /// Whether a run may hold many of it: a disk is lost once, and what may be corrupted must be
  /// synced and everywhere.
  public boolean isFrequent() {
    return isUsual() && this != DISK_LOSS;
  }

  /// The kinds that a run has where nothing else is asked for.
  public static Set<FaultKind> usual() {
    EnumSet<FaultKind> usual = EnumSet.allOf(FaultKind.class);
    usual.removeIf(kind -> !kind.isUsual());
    return usual;
  }
}
