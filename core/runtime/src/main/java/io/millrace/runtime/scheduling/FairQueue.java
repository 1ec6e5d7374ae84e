package io.millrace.runtime.scheduling;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Deficit round robin for work whose cost is known only afterwards. The items of one key form a
/// FIFO flow. A flow is served until it has been charged a quantum, and skips one round for each
/// further quantum. Not thread-safe.
///
/// An empty flow is kept until it has paid its debt. Otherwise a client with one expensive item at
/// a time would never pay.
public final class FairQueue<K, T> {

  /// A pause of the whole process must not cost one flow many rounds.
  private static final int MAX_DEBT_QUANTA = 100;

  private static final class Flow<T> {
    final LinkedHashSet<T> items = new LinkedHashSet<>(2);
    long debt;
  }

  private final long quantum;

  /// In the order of service.
  private final LinkedHashMap<K, Flow<T>> flows = new LinkedHashMap<>();

  private int size;

  public FairQueue(long quantum) {
    this.quantum = quantum;
  }

  /// Does nothing if the flow contains the item already.
  public void add(K key, T item) {
    if (flows.computeIfAbsent(key, _ -> new Flow<>()).items.add(item)) {
      size++;
    }
  }

  public void remove(K key, T item) {
    Flow<T> flow = flows.get(key);
    if (flow != null && flow.items.remove(item)) {
      size--;
      if (flow.items.isEmpty() && flow.debt < quantum) {
        flows.remove(key);
      }
    }
  }

  /// Removes the next item. The caller then [charges][#charge] its flow.
  public @Nullable T poll() {
    while (size > 0) {
      Map.Entry<K, Flow<T>> head = flows.firstEntry();
      Flow<T> flow = head.getValue();
      if (flow.debt >= quantum) {
        flow.debt -= quantum;
        flows.putLast(head.getKey(), flow);
      } else if (flow.items.isEmpty()) {
        flows.remove(head.getKey());
      } else {
        size--;
        return flow.items.removeFirst();
      }
    }
    return null;
  }

  public void charge(K key, long cost) {
    Flow<T> flow = flows.get(key);
    if (flow != null) {
      flow.debt = Math.min(flow.debt + cost, MAX_DEBT_QUANTA * quantum);
    }
  }

  public boolean isEmpty() {
    return size == 0;
  }
}
