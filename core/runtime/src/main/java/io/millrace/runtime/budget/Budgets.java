package io.millrace.runtime.budget;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// All budgets of a node. Thread-safe.
///
/// The heap budgets share one limit, since fixed shares would refuse a load that needs only one
/// kind of state. Each may use what the others leave, and keeps a minimum.
public final class Budgets {
  public static final String MAX_BYTES = "client.state.max.bytes";

  /// The heap of a node without clients.
  private static final long BASE_BYTES = 48L << 20;

  private static final int GUARANTEED_PART = 32;

  private final Map<String, Budget> byName = new ConcurrentSkipListMap<>();
  private volatile Budget[] ofHeap = {};
  private volatile long maxBytes;

  /// The rest of the heap is left to replicas, requests, compaction and the garbage collector.
  public Budgets(long heapBytes) {
    maxBytes = Math.max(heapBytes / 3, (heapBytes - BASE_BYTES) / 5 * 3);
  }

  /// Applies [#MAX_BYTES].
  public void limitHeap(long bytes) {
    maxBytes = bytes;
  }

  /// Has a budget reported in metrics and health checks. It replaces one of the same name. A budget
  /// of [Budget#BYTES] reduces what is left for the others.
  public synchronized Budget register(Budget budget) {
    byName.put(budget.name(), budget);
    ofHeap = byName.values().stream().filter(Budget::isHeap).toArray(Budget[]::new);
    return budget;
  }

  /// Creates and registers a heap budget.
  public Budget heap(String name) {
    return heap(name, Budget.FREE_MULTIPLE, 0, Long.MAX_VALUE);
  }

  /// The same, with bounds on its limit.
  public Budget heap(String name, int freeMultiple, long minLimit, long maxLimit) {
    return register(
        new Budget(
            name, Budget.BYTES, freeMultiple, () -> Math.clamp(leftFor(name), minLimit, maxLimit)));
  }

  private long leftFor(String name) {
    long left = maxBytes;
    for (Budget other : ofHeap) {
      left -= other.name().equals(name) ? 0 : other.reserved();
    }
    return Math.max(left, maxBytes / GUARANTEED_PART);
  }

  /// The heap that is charged to this creator alone, by budget.
  public Map<String, Long> bytesOf(Budget.Creator creator) {
    String owner = creator.name(Integer.MAX_VALUE);
    Map<String, Long> held = new TreeMap<>();
    for (Budget budget : ofHeap) {
      held.put(budget.name(), budget.usedBy(owner));
    }
    held.values().removeIf(bytes -> bytes == 0);
    return held;
  }

  /// Ordered by name.
  public List<BudgetUsage> usage() {
    return byName.values().stream().map(Budget::usage).toList();
  }
}
