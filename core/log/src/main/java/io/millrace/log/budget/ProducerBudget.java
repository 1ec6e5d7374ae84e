package io.millrace.log.budget;

import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.BudgetUsage;
import io.millrace.runtime.budget.Budgets;
import io.millrace.runtime.budget.Charge;

/// Bounds the heap for producer state over all replicas of a node. Thread-safe.
///
/// | share in use | effect |
/// |---|---|
/// | a quarter | a sweep each minute counts how long producers are idle |
/// | a half | the sweep expires producers that are idle for [#IDLE_SWEEPS] minutes |
///
/// The owners in its [Budget] are topics, because followers do not know a producer's application.
/// The state of an active producer is never dropped.
public final class ProducerBudget {

  public static final long SWEEP_INTERVAL_MS = 60_000;

  /// Three times the longest default delivery timeout of common clients, so no retry is pending.
  public static final int IDLE_SWEEPS = 15;

  /// One idempotent producer in one replica. Transactions add to it.
  public static final int ENTRY_BYTES = 100;

  /// One topic can take three quarters of the budget.
  private static final int FREE_MULTIPLE = 3;

  /// Each partition admits this many, even if followers have exceeded the budget.
  private static final int GUARANTEED_PRODUCERS = 16;

  private final Budget budget;

  ProducerBudget(Budgets budgets, long minBytes, long maxBytes) {
    budget = budgets.heap(BudgetUsage.PRODUCERS, FREE_MULTIPLE, minBytes, maxBytes);
  }

  public long limitBytes() {
    return budget.limit();
  }

  public long usedBytes() {
    return budget.used();
  }

  public boolean needsSweep() {
    return usedBytes() > limitBytes() / 4;
  }

  public boolean needsExpiry() {
    return usedBytes() > limitBytes() / 2;
  }

  /// Adds one log of a topic.
  Charge open(String topic) {
    return budget.open(topic);
  }

  boolean admitsAnother(Charge log, int producersOfLog) {
    return producersOfLog < GUARANTEED_PRODUCERS || log.admitsNew(1);
  }

  void recordRefusal() {
    budget.recordRefusal();
  }
}
