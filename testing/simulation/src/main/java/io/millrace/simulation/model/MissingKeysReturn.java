package io.millrace.simulation.model;

import io.millrace.admin.health.HealthReport;
import io.millrace.simulation.audit.InvariantBroken;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Remote compaction cannot be undone. If a restore undoes the only remaining value of a key,
/// `health` reports `keys_missing`, and that value returns from the trash.
public final class MissingKeysReturn {
  static final String PROBLEM = "keys_missing";

  /// The possible replacements of each missing record.
  private final Map<Write.Item, List<Write.Item>> expected = new LinkedHashMap<>();

  /// Whether the record's absence is reported, or the operator may have dismissed the report.
  static boolean explains(FinalState end, Write.Item item, ClusterView view) {
    return (view.lacksKeys(item.partition()) || mayBeDismissed(end, item))
        && !undoneSuccessors(end, item).isEmpty();
  }

  private static boolean mayBeDismissed(FinalState end, Write.Item item) {
    return end.operator
        .all("trash/purge", "trash/restore")
        .anyMatch(it -> it.isAt(item.write().cluster) && it.has("topic", item.write().topic()));
  }

  /// The later records of a tiered, compacted topic that a restore or an election has undone.
  static List<Write.Item> undoneSuccessors(FinalState end, Write.Item item) {
    String topic = item.write().topic();
    if (!end.isTiered(topic) || !end.mayBeCompacted(topic) || !end.operator.replaced(topic)) {
      return List.of();
    }
    return end.clients
        .successors(item)
        .filter(later -> end.faults.undid(later) || end.mayBeTruncated(later))
        .toList();
  }

  void expect(FinalState end) {
    expected.clear();
    end.model.fates.forEach((item, fate) -> {
      if (fate == Excuse.KEY_MISSING && !mayBeDismissed(end, item)) {
        expected.put(item, undoneSuccessors(end, item));
      }
    });
  }

  public boolean isEmpty() {
    return expected.isEmpty();
  }

  /// @param health after the operator has restored the entries
  public static void checkCleared(HealthReport health) {
    if (health.problems().stream().anyMatch(it -> it.kind().equals(PROBLEM))) {
      throw new InvariantBroken(MissingKeysReturn.class, "the remedy leaves " + health.problems());
    }
  }

  /// @param restored the partitions of all restored topics
  public void check(List<ClusterView.Contents> restored) {
    Set<String> values =
        restored.stream()
            .flatMap(log -> log.offsets().keySet().stream())
            .collect(Collectors.toSet());
    expected.forEach((item, successors) -> {
      if (successors.stream().map(Write.Item::value).noneMatch(values::contains)) {
        throw new InvariantBroken(
                MissingKeysReturn.class, "the trash has no later value for " + item)
            .at(item.partition());
      }
    });
  }
}
