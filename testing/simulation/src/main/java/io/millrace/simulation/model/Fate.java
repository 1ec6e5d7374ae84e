package io.millrace.simulation.model;

/// Where the model has read an acknowledged record. Any other record needs an [Excuse].
public enum Fate implements Outcome {
  /// In its topic, in the cluster that acknowledged it.
  KEPT,
  /// In a side topic.
  SAVED,
  /// In another cluster, after a command removed it here, or this cluster stopped mirroring or
  /// failed over during a new copy.
  MIRRORED,
  /// In a stopped mirror, behind an open transaction.
  UNSTABLE,
  /// On disk, in a log that restored metadata does not list.
  UNLISTED,
  /// A command removed it, and it has returned from the trash.
  RESTORED
}
