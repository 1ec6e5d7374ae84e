package io.millrace.directories;

import io.millrace.log.FlushTicket;
import io.millrace.log.hosted.LogOwner;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Workers;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Group commit: while a log is being synced, everything appended to it meanwhile waits for the
/// next sync, together. A few logs are synced at a time, since one journal commit of the file
/// system can serve several. A monitor.
///
/// The syncs leave a worker to others. On a slow disk there is always a next one, so each worker
/// goes back to its queue after a while: others wait there for what is quickly done.
final class FlushQueue {

  private static final int RUNNERS = 3;

  /// So long a worker takes one log after the other.
  static final long TURN_NANOS = 2_000_000;

  private final Workers workers;
  private final Clock clock;
  private final Consumer<TopicPartition> sync;
  private final Object guard = new Object();

  // Each with the time of its request.
  private final Map<TopicPartition, Long> waiting = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> underWay = new LinkedHashMap<>();
  private int runners;

  /// @param sync makes durable what was appended to a log; blocks
  FlushQueue(Workers workers, Clock clock, Consumer<TopicPartition> sync) {
    this.workers = workers;
    this.clock = clock;
    this.sync = sync;
  }

  /// Any thread; does not wait.
  void request(TopicPartition partition) {
    synchronized (guard) {
      waiting.computeIfAbsent(partition, _ -> clock.nanos());
      if (runners == RUNNERS || underWay.containsKey(partition)) {
        return;
      }
      runners++;
    }
    workers.execute(this::run);
  }

  /// The age of the oldest request that is not completed; 0 if there is none.
  long backlogNanos() {
    synchronized (guard) {
      long now = clock.nanos();
      return Stream.concat(underWay.values().stream(), waiting.values().stream().limit(1))
          .mapToLong(requested -> now - requested)
          .max()
          .orElse(0);
    }
  }

  private void run() {
    long begun = clock.nanos();
    for (TopicPartition next = take(); next != null; next = take()) {
      try {
        sync.accept(next);
      } finally {
        synchronized (guard) {
          underWay.remove(next);
        }
      }
      if (clock.nanos() - begun >= TURN_NANOS) {
        workers.execute(this::run);
        return;
      }
    }
  }

  /// The next log that nobody is syncing; null ends the runner.
  private @Nullable TopicPartition take() {
    synchronized (guard) {
      for (Iterator<TopicPartition> all = waiting.keySet().iterator(); all.hasNext(); ) {
        TopicPartition next = all.next();
        if (!underWay.containsKey(next)) {
          underWay.put(next, waiting.get(next));
          all.remove();
          return next;
        }
      }
      runners--;
      return null;
    }
  }

  /// Syncs one log, off its guard, never twice at a time and never while its folder is renamed.
  /// Blocks.
  ///
  /// @return whether all that was appended before is synced, or the log is gone; false where its
  ///   owner let nobody in, or it is being closed
  static boolean flush(LogEntry entry, boolean full) throws IOException {
    boolean[] synced = new boolean[1];
    return !entry.maintain(() -> synced[0] = flushExclusively(entry, full)) || synced[0];
  }

  private static boolean flushExclusively(LogEntry entry, boolean full) throws IOException {
    LogOwner owner = entry.owner;
    if (owner == null || entry.closing || !entry.hosted.directory().isOnline()) {
      return false;
    }
    boolean[] synced = new boolean[1];
    FlushTicket[] ticket = new FlushTicket[1];
    owner.guarded(log -> {
      synced[0] = log.recoveryPoint() == log.logEndOffset();
      if (full || !synced[0]) {
        ticket[0] = log.flusher().prepareFlush(full, entry.journal.claimIds());
      }
    });
    FlushTicket taken = ticket[0];
    if (taken == null) {
      return synced[0];
    }
    taken.run();
    owner.makeDurable(log -> log.flusher().completeFlush(taken));
    return true;
  }
}
