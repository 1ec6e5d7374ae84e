package io.millrace.sharing.window;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

/// Archives the transaction markers and aborted records that have been read ahead, each together
/// with the offset before it. Archived at once, they would split a backlog into as many ranges.
final class UndeliverableOffsets {
  private final DeliveryWindow window;
  private final TreeMap<Long, Long> lastByFirst = new TreeMap<>();
  private final ArrayDeque<LogEntry.Undeliverable> passed = new ArrayDeque<>();

  UndeliverableOffsets(DeliveryWindow window) {
    this.window = window;
  }

  void add(LogEntry.Undeliverable offsets) {
    long first = offsets.first();
    // Inside a loaded window, some of them may be finished already.
    if (first < window.ranges().end() || window.ranges().isFinished(first - 1)) {
      window.archiveAvailable(first, offsets.last());
      return;
    }
    Map.Entry<Long, Long> previous = lastByFirst.lastEntry();
    if (previous != null && previous.getValue() == first - 1) {
      first = previous.getKey();
    }
    lastByFirst.put(first, offsets.last());
  }

  /// The window is in the middle of a change, so they are only queued for [#skipPassed].
  void onFinished(DeliveryRange range) {
    if (!lastByFirst.isEmpty()) {
      Map<Long, Long> reached = lastByFirst.headMap(range.last() + 1, true).tailMap(range.first());
      reached.forEach((first, last) -> passed.add(new LogEntry.Undeliverable(first, last)));
      reached.clear();
    }
  }

  void skipPassed() {
    while (passed.poll() instanceof LogEntry.Undeliverable offsets) {
      window.archiveAvailable(offsets.first(), offsets.last());
    }
  }

  int size() {
    return lastByFirst.size();
  }
}
