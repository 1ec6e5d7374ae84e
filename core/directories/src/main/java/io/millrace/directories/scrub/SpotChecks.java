package io.millrace.directories.scrub;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Workers;
import java.util.LinkedHashSet;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The queue of suspected offsets and wrong indexes in one directory. Readers cause these checks,
/// so the queue is bounded and paced. A monitor, which is entered under logs' guards.
final class SpotChecks {
  private static final int MAX_QUEUED = 1_000;

  /// @param wrongIndex whether the index of the segment at `offset` is known to be wrong
  record Check(TopicPartition partition, long offset, boolean wrongIndex) {}

  private final Scrubber scrubber;
  private final LogDirectory directory;
  private final Workers serial;
  private final LinkedHashSet<Check> queue = new LinkedHashSet<>();
  private @Nullable Check current;
  private boolean busy;
  private boolean oldestNext;

  SpotChecks(Scrubber scrubber, LogDirectory directory, Workers serial) {
    this.scrubber = scrubber;
    this.directory = directory;
    this.serial = serial;
  }

  /// The newest request goes first. A stuck reader repeats its request, and so overtakes the false
  /// alarms of consumers that replay the same records.
  synchronized void add(Check check) {
    if (check.wrongIndex && check.equals(current)) {
      return;
    }
    queue.addFirst(check);
    if (queue.size() > MAX_QUEUED) {
      queue.removeLast();
    }
    if (!busy) {
      busy = true;
      scrubber.after(0, serial, this::runNext);
    }
  }

  /// Every other check is the oldest, so that repeated requests starve no others.
  private synchronized @Nullable Check take() {
    busy = !queue.isEmpty();
    oldestNext = !oldestNext;
    current = !busy ? null : oldestNext ? queue.removeLast() : queue.removeFirst();
    return current;
  }

  private void runNext() {
    Check check = take();
    if (check != null) {
      long read = scrubber.run(directory, check);
      synchronized (this) {
        current = null;
      }
      scrubber.after(read * 1_000_000_000L / Scrubber.MIN_RATE, serial, this::runNext);
    }
  }
}
