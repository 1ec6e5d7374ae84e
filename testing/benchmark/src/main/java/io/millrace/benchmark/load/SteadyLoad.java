package io.millrace.benchmark.load;

import java.util.function.DoublePredicate;

/// Connected clients that send at a fixed rate whatever the cluster does, and report each second.
public interface SteadyLoad {

  String topic();

  /// Sends until `isLast` accepts a second, and waits until every acknowledged record is read.
  ///
  /// @param isLast gets the end-to-end p99 in ms of the records that arrived in each second, or NaN
  ///   if none did; called on this thread
  /// @return a description of the check
  /// @throws LoadException if a record is lost or duplicated
  String runUntil(double rate, DoublePredicate isLast);

  /// Of all records of the last [#runUntil].
  double p99Ms();
}
