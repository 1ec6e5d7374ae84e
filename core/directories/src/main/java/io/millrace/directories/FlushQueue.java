package io.millrace.directories;

import io.millrace.log.FlushTicket;
import io.millrace.log.hosted.LogOwner;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Workers;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Syncs the segments of logs that the journal cannot take. Appends during a log's sync share its
/// next one. A monitor.
///
/// A log without claims needs such a flush, and after a start or the creation of a topic, hundreds
/// can come at once. So many logs are synced at a time, which lets the file system and the device
/// merge their work. A longer queue also gets a *round*, which syncs the whole volume. That may
/// wait for other programs' data, so single syncs continue meanwhile, and an acknowledgement waits
/// only for the faster of the two.
final class FlushQueue {

  static final int RUNNERS = 32;

  private static final int FEW_LOGS = 8;

  /// The two ways to make logs durable.
  interface Syncs {

    /// Blocks.
    void flush(TopicPartition partition);

    /// Whether one sync of the volume is cheaper than the flushes of so many logs.
    boolean canFlushTogether(int logs);

    /// Does not wait. `done` runs when each log is flushed or gone, or cannot be flushed now.
    void flushTogether(List<TopicPartition> partitions, Runnable done);
  }

  private final Workers workers;
  private final Clock clock;
  private final Syncs syncs;
  private final Object guard = new Object();

  // Each with the time of its request.
  private final SequencedMap<TopicPartition, Long> waiting = new LinkedHashMap<>();
  private final SequencedMap<TopicPartition, Long> inRound = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> underWay = new LinkedHashMap<>();
  private boolean hasRound;
  private int runners;

  /// @param workers with [#RUNNERS] threads
  FlushQueue(Workers workers, Clock clock, Syncs syncs) {
    this.workers = workers;
    this.clock = clock;
    this.syncs = syncs;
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

  /// As [#request], for flushes that no acknowledgement waits for.
  void requestInBackground(List<TopicPartition> partitions) {
    if (syncs.canFlushTogether(partitions.size())) {
      syncs.flushTogether(partitions, () -> {});
    } else {
      partitions.forEach(this::request);
    }
  }

  /// Whether few logs are being synced, or this one is among them.
  boolean isShort(TopicPartition partition) {
    synchronized (guard) {
      return runners < FEW_LOGS || underWay.containsKey(partition);
    }
  }

  /// The age of the oldest request that is not completed; 0 if there is none.
  long backlogNanos() {
    synchronized (guard) {
      long now = clock.nanos();
      return Stream.of(underWay, waiting, inRound)
          .flatMap(requests -> requests.values().stream().limit(RUNNERS))
          .mapToLong(requested -> now - requested)
          .max()
          .orElse(0);
    }
  }

  private void run() {
    maybeBeginRound();
    TopicPartition next = take();
    if (next == null) {
      return;
    }
    try {
      syncs.flush(next);
    } finally {
      synchronized (guard) {
        underWay.remove(next);
      }
    }
    workers.execute(this::run);
  }

  private void maybeBeginRound() {
    int logs;
    synchronized (guard) {
      logs = hasRound || !inRound.isEmpty() ? 0 : waiting.size();
    }
    if (logs > 1 && syncs.canFlushTogether(logs)) {
      List<TopicPartition> round;
      synchronized (guard) {
        if (hasRound) {
          return;
        }
        hasRound = true;
        round = List.copyOf(waiting.keySet());
        waiting.forEach(inRound::putIfAbsent);
        waiting.clear();
      }
      syncs.flushTogether(round, this::endRound);
    }
  }

  /// The runners still visit its logs. That costs no sync, unless the round has missed a log.
  private void endRound() {
    synchronized (guard) {
      hasRound = false;
    }
  }

  /// The next log that nobody is syncing; null ends the runner. Those of the round are taken from
  /// its end, or the round would wait behind the runners at every log.
  private @Nullable TopicPartition take() {
    synchronized (guard) {
      TopicPartition next = takeFirstIdle(waiting);
      if (next == null) {
        next = takeFirstIdle(inRound.reversed());
      }
      if (next == null) {
        runners--;
      }
      return next;
    }
  }

  private @Nullable TopicPartition takeFirstIdle(Map<TopicPartition, Long> requests) {
    for (TopicPartition next : requests.keySet()) {
      if (!underWay.containsKey(next)) {
        underWay.put(next, requests.remove(next));
        return next;
      }
    }
    return null;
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
      LongSupplier claimIds = entry.journal.claimIds();
      if (full || !synced[0] || (claimIds != null && log.flusher().lacksClaims())) {
        ticket[0] = log.flusher().prepareFlush(full, claimIds);
      }
    });
    FlushTicket taken = ticket[0];
    if (taken == null) {
      return synced[0];
    }
    entry.flushing = true;
    try {
      taken.run();
    } finally {
      entry.flushing = false;
    }
    owner.makeDurable(log -> log.flusher().completeFlush(taken));
    return true;
  }
}
