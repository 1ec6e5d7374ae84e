package io.millrace.acceptance.parity;

import java.util.List;

/// What one run of a scenario has recorded.
///
/// @param eventStartsMs when each event began
/// @param stored the committed records at the end, in the order of each partition
record History(
    List<Long> eventStartsMs,
    long endMs,
    List<Observation> observations,
    List<StoredRecord> stored) {

  /// The number of the last event that had begun at this time, or 0 before the first.
  int eventAt(long timeMs) {
    return (int) eventStartsMs.stream().filter(start -> start <= timeMs).count();
  }
}
