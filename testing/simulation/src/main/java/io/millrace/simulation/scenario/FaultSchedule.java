package io.millrace.simulation.scenario;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// All faults of a run, drawn before it begins from a stream of their own: leaving one out leaves
/// the others as they are, which is what makes a failing run shrink.
public final class FaultSchedule {

  private static final long SECOND = 1_000_000_000L;

  /// More often than one in three seconds, since some are refused by the bounds.
  private static final long LEAST_GAP_NANOS = SECOND / 4;

  private static final long MOST_GAP_NANOS = 3 * SECOND;

  /// A run has one at most; the bounds may refuse the first ones.
  private static final int MOST_DISK_LOSSES = 3;

  private static final long LEAST_LONG_GAP_NANOS = SECOND;
  private static final long MOST_LONG_GAP_NANOS = 16 * SECOND;
  private static final long LONG_FAULTS = 0x6c6f6e67L;
  private static final long SILENT_FAULTS = 0x726f74L;
  private static final long MOST_PARTIAL_GAP_NANOS = 6 * SECOND;
  private static final long PARTIAL_FAULTS = 0x70617274L;
  private static final long LEAST_SLOW_GAP_NANOS = SECOND;
  private static final long MOST_SLOW_GAP_NANOS = 20 * SECOND;
  private static final long SLOW_FAULTS = 0x736c6f77L;
  private static final long EXTERNAL_FAULTS = 0x657874L;
  private static final long INCIDENTS = 0x696e63L;

  /// Among other faults: else nobody would get much done in the whole run.
  private static final long MOST_SLOW_NANOS = 8 * SECOND;

  private static final Set<FaultKind> PAUSES_AND_CUTS =
      EnumSet.of(FaultKind.PAUSE, FaultKind.CUT, FaultKind.CUT_ONE_WAY, FaultKind.CUT_PAIR);

  private record Times(long fromNanos, long toNanos, long leastGapNanos, long mostGapNanos) {}

  private FaultSchedule() {}

  /// @param fromNanos when the cluster has formed
  /// @param kinds what may be drawn, in the order of their declaration
  public static List<Fault> draw(
      long seed, long fromNanos, long toNanos, int nodes, Set<FaultKind> kinds) {
    List<Fault> faults = new ArrayList<>();
    draw(
        new SplittableRandom(mix(seed)),
        kinds.stream().filter(FaultKind::isUsual).toList(),
        new Times(fromNanos, toNanos, LEAST_GAP_NANOS, MOST_GAP_NANOS),
        nodes,
        faults);
    draw(
        new SplittableRandom(mix(seed ^ LONG_FAULTS)),
        kinds.stream().filter(FaultKind::isLong).toList(),
        new Times(fromNanos, toNanos, LEAST_LONG_GAP_NANOS, MOST_LONG_GAP_NANOS),
        nodes,
        faults);
    draw(
        new SplittableRandom(mix(seed ^ SILENT_FAULTS)),
        kinds.stream().filter(FaultKind::isSilent).toList(),
        new Times(fromNanos, toNanos, LEAST_GAP_NANOS, MOST_GAP_NANOS),
        nodes,
        faults);
    draw(
        new SplittableRandom(mix(seed ^ PARTIAL_FAULTS)),
        kinds.stream().filter(FaultKind::isPartial).toList(),
        new Times(fromNanos, toNanos, LEAST_GAP_NANOS, MOST_PARTIAL_GAP_NANOS),
        nodes,
        faults);
    int before = faults.size();
    draw(
        new SplittableRandom(mix(seed ^ SLOW_FAULTS)),
        kinds.stream().filter(FaultKind::isSlow).toList(),
        new Times(fromNanos, toNanos, LEAST_SLOW_GAP_NANOS, MOST_SLOW_GAP_NANOS),
        nodes,
        faults);
    if (!FaultKind.areMostlySlow(kinds)) {
      for (int i = before; i < faults.size(); i++) {
        faults.set(i, faults.get(i).lasting(MOST_SLOW_NANOS));
      }
    }
    draw(
        new SplittableRandom(mix(seed ^ EXTERNAL_FAULTS)),
        kinds.stream().filter(FaultKind::isExternal).toList(),
        new Times(fromNanos, toNanos, LEAST_LONG_GAP_NANOS, MOST_LONG_GAP_NANOS),
        nodes,
        faults);
    draw(
        new SplittableRandom(mix(seed ^ INCIDENTS)),
        kinds.stream().filter(FaultKind::isIncident).toList(),
        new Times(fromNanos, toNanos, LEAST_GAP_NANOS, MOST_GAP_NANOS),
        nodes,
        faults);
    return faults;
  }

  private static void draw(
      SplittableRandom random, List<FaultKind> choice, Times times, int nodes, List<Fault> faults) {
    long at = times.fromNanos();
    int diskLosses = 0;
    while (!choice.isEmpty()) {
      at += random.nextLong(times.leastGapNanos(), times.mostGapNanos());
      int drawn = random.nextInt(choice.size());
      if (choice.get(drawn) == FaultKind.DISK_LOSS && ++diskLosses > MOST_DISK_LOSSES) {
        drawn = (drawn + 1) % choice.size();
      }
      FaultKind kind = choice.get(drawn);
      int node = random.nextInt(nodes);
      int other = (node + 1 + random.nextInt(nodes)) % (nodes + 1);
      long lasts = duration(kind, nodes, random);
      int detail = random.nextInt(1 << 20);
      if (at >= times.toNanos()) {
        break;
      }
      if (isMediumOutage(kind, nodes, detail)) {
        lasts = mediumOutageMs(detail) * 1_000_000L;
      }
      faults.add(new Fault(faults.size(), at, kind, node, other, lasts, detail));
    }
  }

  /// One in five pauses and cuts lasts 1 to 10 s. Kafka's session outlasts most of those.
  public static boolean isMediumOutage(FaultKind kind, int nodes, int random) {
    return nodes > 1 && random % 5 == 0 && PAUSES_AND_CUTS.contains(kind);
  }

  public static int mediumOutageMs(int random) {
    return 1_000 + random % 9_001;
  }

  /// Neighbouring seeds would give SplittableRandom streams that overlap.
  private static long mix(long seed) {
    long z = (seed ^ (seed >>> 33)) * 0xff51afd7ed558ccdL;
    z = (z ^ (z >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return z ^ (z >>> 33);
  }

  /// Most are shorter than the timeouts that notice them, some are longer. A node alone is frozen
  /// for less time, or it would do too little.
  public static long duration(FaultKind kind, int nodes, SplittableRandom random) {
    long shortest = SECOND / 10;
    long longest =
        switch (kind) {
          case KILL, POWER, REMOUNT, RESTART, BLACKOUT, DISK_LOSS -> 4 * SECOND;
          case CLEANUP, CORRUPT_JOURNAL, ABSENT_DIRECTORY, SILENT_CLIENTS -> 4 * SECOND;
          case PAUSE -> (nodes == 1 ? 3 : 6) * SECOND;
          case VOTER, MEMBERSHIP, CUT, CUT_ONE_WAY, CLOCK_DRIFT -> 6 * SECOND;
          case CUT_PAIR, DEAD_DIRECTORY -> 12 * SECOND;
          case LOSS, DELAY, BANDWIDTH, SLOW_DISK, LOW_SPACE -> 5 * SECOND;
          case DISK_ERROR, DISK_FULL, READ_ERROR -> 2 * SECOND;
          case RESTORE_DIRECTORY, RESTORE_NODE, RESTORE_METADATA, RESTORE_CLUSTER -> 6 * SECOND;
          case MISSING_FILE, SHORT_FILE, STALL, CACHED_BLACKOUT -> 3 * SECOND;
          case CLONE, EMPTY_VOTERS, EMPTY_CLUSTER, WRONG_CLOCK, HANGING_DISK -> 8 * SECOND;
          case PERMANENT_CRASH,
              PERMANENT_CUT,
              PERMANENT_FULL_DISK,
              PERMANENT_SLOW_DISK,
              PERMANENT_HANGING_DISK ->
              SECOND;
          case LOST_REPLICAS, RESTORE_FILES, COORDINATOR_CLOCK, SUSPEND, UNREADABLE_COMMIT ->
              SECOND;
          case FULL_TRANSACTION_LOG, LOST_QUORUM, SECOND_FAILURE, LOST_BROKER, LAST_COPY ->
              8 * SECOND;
          case SLOW_LINK, SLOW_PROCESS -> 300 * SECOND;
          case RESET, CLOCK_JUMP, UPGRADE, BIT_FLIP, INDEX_FLIP, LOST_CATALOG, ABANDONED_SESSIONS ->
              SECOND / 5;
        };
    double skew = random.nextDouble();
    return shortest + (long) (skew * skew * (longest - shortest));
  }
}
