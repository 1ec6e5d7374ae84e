package io.millrace.management.metrics;

import io.millrace.runtime.budget.BudgetUsage;
import io.millrace.runtime.budget.Budgets;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.List;

/// The use, limit and largest owners of each budget of client state.
record BudgetMetrics(Budgets budgets) implements MetricSource {
  @Override
  public void write(MetricSink out) {
    List<BudgetUsage> all = budgets.usage();
    out.family("millrace_budget_used", Kind.GAUGE, "State that clients have created.");
    all.forEach(it -> out.sample((double) it.used(), "budget", it.name(), "unit", it.unit()));
    out.family(
        "millrace_budget_limit",
        Kind.GAUGE,
        "The limit, after other budgets and the failover reserve.");
    all.forEach(it -> out.sample((double) it.limit(), "budget", it.name(), "unit", it.unit()));
    out.family("millrace_budget_refusals_total", Kind.COUNTER, "Refused attempts to create state.");
    all.forEach(it -> out.sample((double) it.refusals(), "budget", it.name()));
    out.family(
        "millrace_budget_owner_used",
        Kind.GAUGE,
        "The five largest owners that hold at least 1 % of a budget.");
    for (BudgetUsage budget : all) {
      // Small owners change all the time, and each would be a new series.
      budget.largest().stream()
          .filter(owner -> owner.used() >= budget.limit() / 100)
          .forEach(
              it -> out.sample((double) it.used(), "budget", budget.name(), "owner", it.name()));
    }
  }
}
