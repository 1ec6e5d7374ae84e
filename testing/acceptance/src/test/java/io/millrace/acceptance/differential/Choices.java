package io.millrace.acceptance.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.RecordBatch;

/// The random choices of one sequence.
final class Choices {
  private static final long YEAR_2020_MS = 1_577_836_800_000L;
  private static final long YEAR_2100_MS = 4_102_444_800_000L;

  private final SplittableRandom random;
  private final List<Long> timestamps = new ArrayList<>(List.of(YEAR_2020_MS));
  private long eventTimeMs = YEAR_2020_MS;

  Choices(long seed) {
    random = new SplittableRandom(seed);
  }

  boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  /// Both bounds are included.
  int between(int min, int max) {
    return random.nextInt(min, max + 1);
  }

  <T> T of(List<T> options) {
    return options.get(random.nextInt(options.size()));
  }

  /// The latest version in half of the cases.
  int version(ApiKeys api, int oldest) {
    int latest = api.latestVersion(false);
    return oneIn(2) ? latest : between(oldest, latest);
  }

  IsolationLevel isolation() {
    return of(List.of(IsolationLevel.values()));
  }

  /// The leader, unless the client's metadata is stale.
  int broker(Partition partition) {
    return oneIn(20) ? of(Cluster.BROKERS) : partition.leader;
  }

  /// The leader epoch that a client believes to be current.
  int leaderEpoch(Partition partition) {
    return oneIn(10) ? between(-1, partition.leaderEpoch + 1) : partition.leaderEpoch;
  }

  /// An offset in the log, or just outside it.
  long offset(Partition partition) {
    return random.nextLong(Math.max(0, partition.startOffset - 2), partition.endOffset + 3);
  }

  /// Mostly event time, which is out of order and has ties.
  long recordTimestamp() {
    eventTimeMs += between(0, 3);
    if (oneIn(150)) {
      return YEAR_2100_MS;
    }
    if (oneIn(30)) {
      return RecordBatch.NO_TIMESTAMP;
    }
    timestamps.add(oneIn(80) ? System.currentTimeMillis() : eventTimeMs - between(0, 20));
    return timestamps.getLast();
  }

  long lookupTimestamp() {
    return oneIn(10) ? of(List.of(0L, YEAR_2100_MS)) : of(timestamps);
  }
}
