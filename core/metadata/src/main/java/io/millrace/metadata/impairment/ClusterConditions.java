package io.millrace.metadata.impairment;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;

/// The latest [DirectoryCondition]s of all brokers, at the active controller. Nothing is stored:
/// each heartbeat repeats them. Thread-safe.
public final class ClusterConditions {
  private static final int SLOW_FACTOR = 5;
  private static final int STILL_SLOW_FACTOR = 2;

  /// A directory with this latency may be about to stall.
  private static final int SUSPECT_MS = 500;

  private final Map<Integer, List<DirectoryCondition>> brokers = new TreeMap<>();

  public synchronized void clear() {
    brokers.clear();
  }

  /// Records a report. A directory is slow if most other brokers are much faster.
  ///
  /// @param peers the other unfenced brokers
  /// @return the report with that decision
  public synchronized List<DirectoryCondition> onReport(
      int broker, List<DirectoryCondition> report, Supplier<List<Integer>> peers) {
    List<DirectoryCondition> decided =
        report.stream()
            .map(it -> it.withSlow(it.sustainedMs() > 0 && isSlow(it, peers.get())))
            .toList();
    brokers.put(broker, decided);
    return decided;
  }

  private boolean isSlow(DirectoryCondition directory, List<Integer> peers) {
    if (!brokers.keySet().containsAll(peers)) {
      return directory.slow();
    }
    long factor = directory.slow() ? STILL_SLOW_FACTOR : SLOW_FACTOR;
    // A sustained latency outlasts its cause, so it can keep a directory slow but not make it slow.
    long ownMs =
        directory.slow()
            ? directory.sustainedMs()
            : Math.min(directory.sustainedMs(), directory.recentMs());
    long faster =
        peers.stream()
            .filter(peer ->
                of(peer).stream()
                    .allMatch(it ->
                        factor * Math.max(it.sustainedMs(), directory.slow() ? 0 : it.recentMs())
                            <= ownMs))
            .count();
    return ownMs > 0 && 2 * faster > peers.size();
  }

  public synchronized boolean isImpaired(int broker, Uuid directory) {
    return matches(broker, directory, DirectoryCondition::isImpaired)
        || mayAwaitDirectory(broker, directory);
  }

  public synchronized boolean isUnavailable(int broker, Uuid directory) {
    return matches(broker, directory, DirectoryCondition::unavailable)
        || mayAwaitDirectory(broker, directory);
  }

  public synchronized boolean isExhausted(int broker, Uuid directory) {
    return matches(broker, directory, DirectoryCondition::exhausted);
  }

  public synchronized boolean canTakeOver(int broker, Uuid directory) {
    return brokers.containsKey(broker)
        && !mayAwaitDirectory(broker, directory)
        && !matches(broker, directory, it -> it.isImpaired() || it.recentMs() >= SUSPECT_MS);
  }

  /// A broker assigns a directory once it has created the log. A hanging one can block that, also
  /// with the deletion of an earlier log of the same name.
  private boolean mayAwaitDirectory(int broker, Uuid directory) {
    return directory.equals(DirectoryId.UNASSIGNED)
        && of(broker).stream().anyMatch(DirectoryCondition::unavailable);
  }

  private boolean matches(int broker, Uuid directory, Predicate<DirectoryCondition> test) {
    List<DirectoryCondition> all = of(broker);
    return DirectoryId.reserved(directory)
        ? !all.isEmpty() && all.stream().allMatch(test)
        : all.stream().anyMatch(it -> it.id().equals(directory) && test.test(it));
  }

  private List<DirectoryCondition> of(int broker) {
    return brokers.getOrDefault(broker, List.of());
  }
}
