package io.millrace.coordination.execution;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Delays;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.server.util.timer.TimerTaskEntry;

/// Kafka's timer over the world's: sessions, rebalances, write timeouts.
///
/// Only the earliest task has a timer of the loop, so the others cost it no wake-up unless they
/// run. A task only puts an event on its shard's queue, so it does not matter which loop that is.
///
/// Kafka cancels a task without telling the timer: its entry merely says so. Every write has a
/// timeout that is cancelled within milliseconds, so cancelled entries are swept away whenever the
/// entries have doubled since the last sweep; what they hold is then bounded by what is live.
///
/// The monitor guards the buckets alone; no task runs while it is held.
public final class ShardTimer implements Timer {
  private static final int SWEEP_FLOOR = 1024;

  private final Clock clock;
  private final EventLoop loop;
  private final TreeMap<Long, List<TimerTaskEntry>> buckets = new TreeMap<>();
  private int entries;
  private int sweepAt = SWEEP_FLOOR;
  private boolean closed;
  private io.millrace.runtime.Timer alarm = () -> {};
  private long alarmMs = Long.MAX_VALUE;

  public ShardTimer(Clock clock, EventLoop loop) {
    this.clock = clock;
    this.loop = loop;
  }

  @Override
  public synchronized void add(TimerTask task) {
    if (closed) {
      return;
    }
    long nowNanos = clock.nanos();
    long dueNanos =
        nowNanos + TimeUnit.MILLISECONDS.toNanos(Math.clamp(task.delayMs, 0, Delays.NEVER_MS));
    long dueMs = Math.ceilDiv(dueNanos, 1_000_000L);
    // Without an entry of its own a task counts as cancelled.
    TimerTaskEntry entry = new TimerTaskEntry(task, dueMs);
    buckets.computeIfAbsent(dueMs, _ -> new ArrayList<>(2)).add(entry);
    if (dueMs < alarmMs) {
      setAlarm(dueMs, nowNanos);
    }
    if (++entries >= sweepAt) {
      sweep();
    }
  }

  /// Tasks that wait, cancelled ones included until they are swept away.
  @Override
  public synchronized int size() {
    return entries;
  }

  @Override
  public boolean advanceClock(long timeoutMs) {
    throw new UnsupportedOperationException("the world's clock advances by itself");
  }

  @Override
  public synchronized void close() {
    closed = true;
    alarm.cancel();
    buckets.clear();
    entries = 0;
  }

  private void setAlarm(long dueMs, long nowNanos) {
    alarm.cancel();
    alarmMs = dueMs;
    alarm = loop.schedule(dueMs * 1_000_000L - nowNanos, () -> fire(dueMs));
  }

  private void fire(long dueMs) {
    for (TimerTaskEntry entry : takeDue(dueMs)) {
      if (!entry.cancelled()) {
        entry.timerTask.run();
      }
    }
  }

  /// Also sets the alarm for the next task that is not cancelled.
  private synchronized List<TimerTaskEntry> takeDue(long dueMs) {
    long nowNanos = clock.nanos();
    long untilMs = Math.max(dueMs, Math.floorDiv(nowNanos, 1_000_000L));
    List<TimerTaskEntry> due = new ArrayList<>();
    alarmMs = Long.MAX_VALUE;
    for (var first = buckets.firstEntry(); first != null; first = buckets.firstEntry()) {
      if (first.getKey() <= untilMs) {
        due.addAll(first.getValue());
      } else if (!first.getValue().stream().allMatch(TimerTaskEntry::cancelled)) {
        setAlarm(first.getKey(), nowNanos);
        break;
      }
      entries -= buckets.pollFirstEntry().getValue().size();
    }
    return due;
  }

  private void sweep() {
    buckets.values().forEach(bucket -> bucket.removeIf(TimerTaskEntry::cancelled));
    buckets.values().removeIf(List::isEmpty);
    entries = buckets.values().stream().mapToInt(List::size).sum();
    sweepAt = Math.max(SWEEP_FLOOR, 2 * entries);
  }
}
