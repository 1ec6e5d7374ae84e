package io.millrace.runtime.budget;

import java.util.List;
import java.util.function.Predicate;

/// The state of one [Budget].
///
/// @param refusals since the node started
/// @param largest the owners that hold most, in descending order
public record BudgetUsage(
    String name, String unit, long used, long limit, long refusals, List<Owner> largest) {

  /// The budget whose owners are topics.
  public static final String PRODUCERS = "producers";

  public record Owner(String name, long used) {}

  public BudgetUsage restrictedTo(Predicate<String> topics) {
    List<Owner> visible =
        largest.stream().filter(it -> !name.equals(PRODUCERS) || topics.test(it.name)).toList();
    return new BudgetUsage(name, unit, used, limit, refusals, visible);
  }
}
