package io.millrace.benchmark.row;

import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.util.Map;

/// Other clients, which keep a broker busy until they are closed.
public interface Neighbours extends AutoCloseable {

  /// Adds what they have done in so many seconds.
  void count(Map<Metric, Double> values, double seconds);

  /// What became of their requests, in words.
  String story();

  @Override
  void close();

  /// How they come.
  interface Arrival {

    /// @param topic that is theirs alone
    Neighbours at(Trial trial, Topic topic) throws IOException;
  }
}
