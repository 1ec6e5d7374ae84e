package io.millrace.simulation.model;

/// What has become of an acknowledged record.
sealed interface Outcome permits Fate, Excuse {
  String name();
}
