package io.millrace.security;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/// Events that clients can cause as often as they like. The first of its kind is to be told at
/// once; of those that follow it is told once a minute how many they were. Any thread.
///
/// A client that varies what it does is soon told of by its address only, and many such clients in
/// one sum, so that no more than [#MOST] lines a minute are written.
///
/// @param <E> a kind of event
public final class Repeats<E extends Repeats.Event<E>> {

  /// What may come again; equal where it is of the same kind.
  public interface Event<E> {
    /// The same with fewer details, or itself where it has none.
    E broader();
  }

  static final long MINUTE_NANOS = 60_000_000_000L;

  /// Kinds that are told apart.
  static final int MOST = 1_000;

  /// So many of them with all their details.
  static final int MOST_DETAILED = 200;

  private final EventLoop loop;
  private final PeriodicTask task = new PeriodicTask(MINUTE_NANOS / 1_000_000, this::onMinute);
  private final ObjLongConsumer<E> teller;
  private final Object guard = new Object();

  /// How often each kind came since it was told of.
  private final Map<E, Long> untold = new LinkedHashMap<>();

  /// @param loop where the sums are told
  /// @param teller gets a kind, and how often it has come since it was told of last
  public Repeats(EventLoop loop, ObjLongConsumer<E> teller) {
    this.loop = loop;
    this.teller = teller;
  }

  /// Takes an event.
  ///
  /// @return whether the caller is to tell of it; else it is counted
  public boolean isNew(E event) {
    synchronized (guard) {
      task.start(loop);
      E kind = event;
      if (!untold.containsKey(kind) && untold.size() >= MOST_DETAILED) {
        kind = kind.broader();
      }
      if (!untold.containsKey(kind) && untold.size() >= MOST - 1) {
        kind = kind.broader();
      }
      boolean isNew = kind.equals(event) && !untold.containsKey(kind);
      untold.merge(kind, isNew ? 0L : 1L, Long::sum);
      return isNew;
    }
  }

  private void onMinute() {
    tell();
    synchronized (guard) {
      if (untold.isEmpty()) {
        task.stop();
      }
    }
  }

  /// Tells now what was counted. Kinds that did not come again are forgotten.
  public void tell() {
    Map<E, Long> now;
    synchronized (guard) {
      untold.values().removeIf(count -> count == 0);
      now = new LinkedHashMap<>(untold);
      untold.replaceAll((_, _) -> 0L);
    }
    now.forEach(teller::accept);
  }
}
