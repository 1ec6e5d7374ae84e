package io.millrace.simulation.work;

import java.util.Locale;

/// The kinds of work that are counted, summed over all nodes.
enum Count {
  /// Entries to a partition's guard by a thread that does not hold it yet.
  VISITS,
  /// Heap bytes allocated without escape analysis, including those of libraries and the JDK.
  BYTES,
  /// File calls, socket sends and receives, and tasks posted to another loop.
  CALLS,
  /// Tasks posted to another loop.
  HANDOFFS,

  /// Syncs of files and folders.
  SYNCS,

  /// Bytes written to files.
  WRITTEN,

  /// Socket sends from one node to another.
  MESSAGES,
  /// Method entries, loop iterations, and the elements of lists that are searched.
  STEPS;

  String key() {
    return name().toLowerCase(Locale.ROOT);
  }
}
