package io.millrace.linking.cut;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/// Finds the largest set of transactions that satisfies the rules of [ClosedCut]. Transactions can
/// depend on each other in cycles, so it starts with all and excludes until nothing changes.
final class CutRules {

  private CutRules() {}

  /// @param changed the logs in which the cut may move
  /// @param kept gets the parts that the new cut commits
  static void apply(
      Map<TopicPartition, TrackedLog> logs, List<TrackedLog> changed, Consumer<Part> kept) {
    changed.forEach(TrackedLog::placeCut);
    List<TrackedLog> active = changed.stream().filter(log -> log.pending() > 0).toList();
    Map<TrackedLog, List<Commit>> candidates = new LinkedHashMap<>();
    for (TrackedLog log : active) {
      while (!log.commits.isEmpty() && hasAllMarkers(log.commits.getFirst())) {
        Commit commit = log.commits.removeFirst();
        commit.mark(Part.State.CANDIDATE);
        candidates.computeIfAbsent(log, _ -> new ArrayList<>()).add(commit);
      }
    }
    boolean excluded = true;
    while (excluded) {
      excluded = false;
      active.forEach(TrackedLog::placeCut);
      for (var entry : candidates.entrySet()) {
        List<Commit> commits = entry.getValue();
        long valid =
            commits.stream()
                .takeWhile(commit -> hasRecords(commit) && hasInput(commit, logs))
                .count();
        while (commits.size() > valid) {
          Commit commit = commits.removeLast();
          commit.mark(Part.State.COMMITTED);
          entry.getKey().commits.addFirst(commit);
          excluded = true;
        }
      }
    }
    candidates.values().forEach(commits -> commits.forEach(commit -> commit.mark(Part.State.KEPT)));
    active.forEach(log -> log.release(kept));
  }

  private static boolean hasAllMarkers(Commit commit) {
    return commit.missingMarkers == 0;
  }

  private static boolean hasRecords(Commit commit) {
    return commit.parts.stream().allMatch(part -> part.lastOffset < part.log.cut);
  }

  private static boolean hasInput(Commit commit, Map<TopicPartition, TrackedLog> logs) {
    return commit.parts.stream()
        .flatMap(part -> part.groupOffsets.stream())
        .allMatch(offset -> {
          TrackedLog input = logs.get(offset.key().partition());
          return input == null || offset.offset() <= input.stableOffset;
        });
  }
}
