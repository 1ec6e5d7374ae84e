package io.millrace.log.budget;

import io.millrace.runtime.budget.Budgets;

/// Limits that protect a node's disks and heap. Kafka has neither.
///
/// @param minFreeBytes the free-space floor of each directory; 0 for none, or [#AUTOMATIC]
/// @param producerStateBytes the node's [ProducerBudget], or [#AUTOMATIC]
public record BudgetSettings(long minFreeBytes, long producerStateBytes) {
  public static final String MIN_FREE = "log.dir.min.free.bytes";
  public static final String PRODUCER_STATE = "producer.state.max.bytes";
  public static final long AUTOMATIC = -1;
  public static final BudgetSettings DEFAULTS = new BudgetSettings(AUTOMATIC, AUTOMATIC);

  /// The floor only has to hold metadata, checkpoints and indexes. It does not grow with large
  /// volumes, so that a nearly full workstation remains usable.
  long floorBytes(long volumeBytes) {
    return minFreeBytes == AUTOMATIC ? Math.clamp(volumeBytes / 16, 1, 128 << 20) : minFreeBytes;
  }

  public long maxProducerBytes(long heapBytes) {
    return producerStateBytes == AUTOMATIC ? heapBytes / 4 : producerStateBytes;
  }

  /// Other budgets do not reduce a configured limit.
  public ProducerBudget producerBudget(Budgets budgets, long heapBytes) {
    return new ProducerBudget(
        budgets, Math.max(0, producerStateBytes), maxProducerBytes(heapBytes));
  }
}
