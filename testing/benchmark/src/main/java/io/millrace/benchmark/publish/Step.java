package io.millrace.benchmark.publish;

/// How the rate of a run is chosen.
enum Step {
  /// A rate that every broker of the row carries.
  COMMON,
  /// The row's full rate, if that is higher than the common one.
  FULL,
  /// More than the broker carries.
  HIGHEST,
  /// The workload has its own rate, which its title states.
  FIXED
}
