package io.millrace.trash.feature;

import io.millrace.admin.trash.UndoReference.Part;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The copies from which a partition is restored. Each becomes a replica with exactly the offsets
/// `[start, end)`.
///
/// @param copies the best one first; empty if no broker has any
/// @param complete whether they are known to have all records of the entry
record PartitionSource(int index, List<LogCopy> copies, long start, long end, boolean complete) {

  PartitionSource startingAt(long offset) {
    return new PartitionSource(index, copies, offset, end, complete && offset == start);
  }

  /// All in-sync replicas have every acknowledged record, so their common prefix is restored. Their
  /// own high watermarks may lag behind it.
  ///
  /// @param unusable the brokers whose copies are ignored
  /// @param reachedAll whether no disk can have a further copy
  static PartitionSource choose(
      int index, List<LogCopy> all, Part part, Set<Integer> unusable, boolean reachedAll) {
    List<LogCopy> candidates =
        all.stream().filter(copy -> !unusable.contains(copy.broker())).toList();
    if (candidates.isEmpty()) {
      return new PartitionSource(index, List.of(), 0, 0, part == Part.TAIL && all.isEmpty());
    }
    long committed = all.stream().mapToLong(copy -> copy.extent().committed()).max().orElseThrow();
    Predicate<LogCopy> inDoubt = copy -> all.stream().anyMatch(copy::mayLackOriginalsOf);
    Predicate<LogCopy> hasNoGaps = inDoubt.negate().and(copy -> copy.skippedOffsets() == 0);
    List<LogCopy> ranked =
        candidates.stream()
            .sorted(
                Comparator.comparing(
                        (LogCopy copy) -> part == Part.WHOLE ? 0 : copy.offsetsBelow(committed))
                    .thenComparing(copy -> !inDoubt.test(copy))
                    .thenComparing(LogCopy::inSync)
                    .thenComparingInt(LogCopy::lastEpoch)
                    .thenComparingLong(copy -> copy.extent().end())
                    .thenComparing(copy -> copy.skippedOffsets() == 0)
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
      boolean sameRecords = copy.equals(best) || (hasNoGaps.test(copy) && hasNoGaps.test(best));
      if (complete
          && sameRecords
          && copy.extent().start() <= best.extent().start()
          && copy.agreesWith(best)
          && (copy.inSync() || !best.inSync())) {
        equal.putIfAbsent(copy.broker(), copy);
      }
    }
    // Brokers that missed a deletion do not know whether they were in sync, but one of them was.
    long brokers = candidates.stream().map(LogCopy::broker).distinct().count();
    boolean hasAllReplicas =
        brokers == best.topic().replicas()
            && best.extent().end() >= committed
            && (reachedAll || brokers == 1);
    boolean current = best.inSync() || best.cause().isHead() || hasAllReplicas;
    long required = part == Part.HEAD ? committed : best.extent().committed();
    return new PartitionSource(
        index,
        List.copyOf(equal.values()),
        best.extent().start(),
        equal.values().stream().mapToLong(copy -> copy.extent().end()).min().orElseThrow(),
        part == Part.TAIL || (current && best.extent().end() >= required && hasNoGaps.test(best)));
  }
}
