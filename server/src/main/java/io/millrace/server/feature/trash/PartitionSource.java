package io.millrace.server.feature.trash;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The copies from which a partition is restored. Each becomes a replica with exactly the offsets
/// `[start, end)`.
///
/// @param copies the best one first; empty if no broker has any
/// @param committed the offset that a complete restore reaches
record PartitionSource(int index, List<LogCopy> copies, long start, long end, long committed) {

  /// All in-sync replicas have every acknowledged record, so their common prefix is restored. Their
  /// own high watermarks may lag behind it.
  static PartitionSource choose(int index, List<LogCopy> candidates, Survey.Part part) {
    if (candidates.isEmpty()) {
      return new PartitionSource(index, List.of(), 0, 0, 0);
    }
    long committed =
        candidates.stream().mapToLong(copy -> copy.extent().committed()).max().orElseThrow();
    List<LogCopy> ranked =
        candidates.stream()
            .sorted(
                Comparator.comparing((LogCopy copy) ->
                        part == Survey.Part.WHOLE ? 0 : copy.offsetsBelow(committed))
                    .thenComparing(LogCopy::inSync)
                    .thenComparingInt(LogCopy::lastEpoch)
                    .thenComparingLong(copy -> copy.extent().end())
                    .thenComparingLong(copy -> copy.extent().start())
                    .reversed())
            .toList();
    LogCopy best = ranked.getFirst();
    Map<Integer, LogCopy> equal = new LinkedHashMap<>();
    for (LogCopy copy : ranked) {
      boolean complete =
          copy.extent().end() >= best.extent().end()
              || (copy.inSync() && copy.extent().end() >= committed);
      // Equal counts of skipped offsets do not prove that two copies lack the same records.
      boolean sameRecords =
          copy.equals(best) || (copy.skippedOffsets() == 0 && best.skippedOffsets() == 0);
      if (complete
          && sameRecords
          && copy.extent().start() <= best.extent().start()
          && copy.agreesWith(best)
          && (copy.inSync() || !best.inSync())) {
        equal.putIfAbsent(copy.broker(), copy);
      }
    }
    return new PartitionSource(
        index,
        List.copyOf(equal.values()),
        best.extent().start(),
        equal.values().stream().mapToLong(copy -> copy.extent().end()).min().orElseThrow(),
        part == Survey.Part.HEAD ? committed : best.extent().committed());
  }
}
