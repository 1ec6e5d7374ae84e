package io.millrace.simulation.model;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// The files and objects that hold each record now, and how each cluster has lost its last one.
public final class CopyLedger {
  public enum Place {
    /// A replica of the record's topic or side topic.
    LOG,
    TRASH,
    /// A `-stray` folder outside the trash.
    STRAY,
    /// A topic that the operator has restored from the trash.
    RESTORED,
    STORE
  }

  /// @param node an index, as in a fault; -1 for the store
  /// @param name of the file or object
  public record Copy(String cluster, int node, Place place, String name) {}

  /// @param byFault false if the product has removed the copy
  record Loss(Copy copy, long nanos, boolean byFault) {}

  private final LongSupplier nanos;

  /// By value.
  private final Map<String, Set<Copy>> copies = new HashMap<>();

  /// By value and cluster, in the order of time.
  private final Map<String, SequencedMap<String, Loss>> losses = new HashMap<>();

  CopyLedger(LongSupplier nanos) {
    this.nanos = nanos;
  }

  public void add(Copy copy, Collection<String> values) {
    values.forEach(value -> copies.computeIfAbsent(value, _ -> new LinkedHashSet<>()).add(copy));
  }

  public void remove(Copy copy, Collection<String> values, boolean byFault) {
    var loss = new Loss(copy, nanos.getAsLong(), byFault);
    for (String value : values) {
      if (copies.get(value) instanceof Set<Copy> held
          && held.remove(copy)
          && held.stream().noneMatch(it -> it.cluster.equals(copy.cluster))) {
        losses.computeIfAbsent(value, _ -> new LinkedHashMap<>()).putLast(copy.cluster, loss);
      }
    }
  }

  Stream<Copy> of(Write.Item item) {
    return copies.getOrDefault(item.value(), Set.of()).stream();
  }

  boolean isIn(Write.Item item, Place place) {
    return of(item).anyMatch(it -> it.place == place);
  }

  /// By cluster, the latest last. A cluster may have regained the record since.
  SequencedMap<String, Loss> losses(Write.Item item) {
    return losses.getOrDefault(item.value(), new LinkedHashMap<>());
  }
}
