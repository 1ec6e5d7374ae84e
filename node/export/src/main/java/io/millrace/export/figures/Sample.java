package io.millrace.export.figures;

import io.millrace.runtime.metrics.Labels;

/// One value of a metric.
public record Sample(Labels labels, double value) {

  /// The label's value; empty where there is none.
  public String label(String name) {
    return labels.get(name);
  }
}
