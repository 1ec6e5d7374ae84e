package io.millrace.runtime.budget;

import java.util.List;

/// The state of one [Budget].
///
/// @param refusals since the node started
/// @param largest the owners that hold most, in descending order
public record BudgetUsage(
    String name, String unit, long used, long limit, long refusals, List<Owner> largest) {

  public record Owner(String name, long used) {}
}
