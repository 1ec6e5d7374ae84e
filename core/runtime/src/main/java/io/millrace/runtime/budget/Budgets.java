package io.millrace.runtime.budget;

import java.util.Arrays;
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

  /// After a failover, client state may take this multiple of its limit.
  public static final double FAILOVER_FACTOR = 1.25;

  /// More than this multiple of the default limit would exhaust the heap.
  private static final double EXHAUSTED_FACTOR = 1.3;

  /// The heap of a node without clients.
  private static final long BASE_BYTES = 48L << 20;

  /// The minimum limit of a heap budget, and what the small owners of any budget divide.
  static final int GUARANTEED_PART = 32;

  /// With a low [#MAX_BYTES], that part would not hold a few groups.
  private static final long MIN_GUARANTEED_BYTES = 256 << 10;

  private final Map<String, Budget> byName = new ConcurrentSkipListMap<>();
  private volatile Budget[] ofHeap = {};
  private final long defaultMaxBytes;
  private volatile long maxBytes;

  /// The rest of the heap is left to replicas, requests, compaction and the garbage collector.
  public Budgets(long heapBytes) {
    defaultMaxBytes = Math.max(heapBytes / 3, (heapBytes - BASE_BYTES) / 5 * 3);
    maxBytes = defaultMaxBytes;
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
            name,
            Budget.BYTES,
            freeMultiple,
            () -> Math.clamp(leftFor(name), minLimit, maxLimit),
            () -> guaranteedOf(Math.clamp(maxBytes, minLimit, maxLimit))));
  }

  private static long guaranteedOf(long highestLimit) {
    return Math.clamp(MIN_GUARANTEED_BYTES, highestLimit / GUARANTEED_PART, highestLimit / 4);
  }

  private long leftFor(String name) {
    long left = maxBytes;
    for (Budget other : ofHeap) {
      left -= other.name().equals(name) ? 0 : other.reserved();
    }
    return Math.max(left, maxBytes / GUARANTEED_PART);
  }

  /// Whether the heap can hold so many more bytes of a budget, regardless of its limit.
  public boolean fitsHeap(Budget budget, long bytes) {
    long most = Math.max(maxBytes, defaultMaxBytes);
    return budget.used() + bytes <= most / GUARANTEED_PART
        || Arrays.stream(ofHeap).mapToLong(Budget::used).sum() + bytes <= most * EXHAUSTED_FACTOR;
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
