package io.millrace.runtime.metrics;

/// A component that reports metrics.
@FunctionalInterface
public interface MetricSource {

  /// Writes families that no other source writes. Several threads may call this at once.
  ///
  /// The sink may block on a slow scraper, so no lock may be held while calling it. Copy the state
  /// under the lock, then write the copy.
  void write(MetricSink out);

  /// Fetches values that other threads or nodes own. The caller's wait is limited, so [#write] may
  /// run first and then reports the previous values.
  ///
  /// @param then runs on any thread when the refresh has completed or failed
  default void refresh(Runnable then) {
    then.run();
  }

  /// Whether there are no previous values to report, so that a refresh is worth a longer wait.
  default boolean awaitsFirstValues() {
    return false;
  }
}
