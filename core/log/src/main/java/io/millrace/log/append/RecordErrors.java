package io.millrace.log.append;

import java.util.ArrayList;
import java.util.List;

/// The records at fault in a batch that is refused, and whether time is the reason for one of them.
final class RecordErrors {

  /// A batch may have millions of records. Clients tell those that are not named that another
  /// record of their batch was at fault.
  static final int MOST = 1_000;

  private final List<RecordError> list = new ArrayList<>();
  private boolean timestamp;

  void keyless(int index) {
    add(index, "Compacted topic cannot accept message without key");
  }

  void outOfTime(int index, long timestampMs, long oldestMs, long newestMs) {
    timestamp = true;
    add(index, RecordWalk.timestampOutOfRange(timestampMs, oldestMs, newestMs));
  }

  private void add(int index, String message) {
    if (!isFull()) {
      list.add(new RecordError(index, message));
    }
  }

  boolean isEmpty() {
    return list.isEmpty();
  }

  boolean isFull() {
    return list.size() >= MOST;
  }

  boolean isAboutTime() {
    return timestamp;
  }

  List<RecordError> list() {
    return list;
  }
}
