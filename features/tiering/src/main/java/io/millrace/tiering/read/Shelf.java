package io.millrace.tiering.read;

import io.millrace.log.format.DamagedBatchException;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierLane;
import io.millrace.tiering.store.Completion;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Parts of remote segments of one kind, within a bound: what was used longest ago goes first. A
/// monitor that never waits. Loads and wake-ups run on the lane of downloads.
///
/// ```
///  (none) --asked for, and there is room--> LOADING --> THERE --room is needed, or idle--> (none)
///                                           LOADING --> FAILED --a second later--> (none)
/// ```
///
/// A part that its reader has not finished stays for some seconds, and further loads wait. Else
/// many readers would drive each other's parts out before any is read.
final class Shelf<V> {

  private static final Logger LOG = LoggerFactory.getLogger(Shelf.class);
  private static final int MOST_LOADING = 16;
  private static final long UNREAD_NANOS = 2_000_000_000L;
  private static final long FAILED_MS = 1_000;
  private static final long NO_ROOM_MS = 20;
  private static final long WARNING_NANOS = 10_000_000_000L;

  /// How parts of this kind are loaded and kept.
  interface Kind<V> {
    long bytesOf(V part);

    /// The part is handed to a reader. Under the shelf's lock.
    default void lend(V part) {}

    /// The part has left the shelf.
    default void drop(V part) {}
  }

  /// A part, and how to get it.
  ///
  /// @param number tells it from the segment's other parts
  /// @param bytes to make room for before the load; 0 for an index, which may go at any time
  record Order<V>(RemoteSegment segment, int number, long bytes, Consumer<Completion<V>> load) {
    private Key key() {
      return new Key(segment.partition().topicId(), segment.id(), number);
    }
  }

  private record Key(Uuid topic, Uuid segment, int number) {}

  private final class Entry {
    final Set<Runnable> waiting = new LinkedHashSet<>();
    @Nullable V part;
    NotCached absence = NotCached.LOADING;
    long bytes;
    long usedNanos;
    boolean unread;
  }

  private final TierHost host;
  private final Kind<V> kind;
  private final long capacity;
  private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private final Set<Runnable> waitingForRoom = new LinkedHashSet<>();
  private long bytes;
  private int loading;
  private long warnedNanos;

  Shelf(TierHost host, long capacity, Kind<V> kind) {
    this.host = host;
    this.capacity = capacity;
    this.kind = kind;
    this.warnedNanos = host.nanos() - WARNING_NANOS;
  }

  /// @param wake runs once when it is worth asking again
  synchronized V get(Order<V> order, Runnable wake) throws NotCached {
    Entry entry = entryFor(order, MOST_LOADING, 0);
    if (entry == null) {
      if (waitingForRoom.isEmpty()) {
        host.downloads().after(NO_ROOM_MS, () -> wake(waitingForRoom));
      }
      waitingForRoom.add(wake);
      throw NotCached.LOADING;
    }
    V part = entry.part;
    if (part == null) {
      entry.waiting.add(wake);
      throw entry.absence;
    }
    entry.usedNanos = host.nanos();
    kind.lend(part);
    return part;
  }

  /// Loads a part that may be asked for soon, where that leaves room for those that are asked for.
  synchronized void prefetch(Order<V> order) {
    entryFor(order, MOST_LOADING / 2, capacity / 4);
  }

  /// A reader has come to the part's end.
  synchronized void finish(Order<V> order) {
    Entry entry = entries.get(order.key());
    if (entry != null) {
      entry.unread = false;
    }
  }

  private @Nullable Entry entryFor(Order<V> order, int mostLoading, long spareBytes) {
    Entry known = entries.get(order.key());
    if (known != null || loading >= mostLoading || !makeRoom(order.bytes + spareBytes)) {
      return known;
    }
    Entry entry = new Entry();
    entry.unread = order.bytes > 0;
    resize(entry, order.bytes);
    entries.put(order.key(), entry);
    loading++;
    TierLane lane = host.downloads();
    lane.execute(() ->
        order.load.accept(
            lane.then(part -> onLoaded(entry, part), failure -> onFailed(order, entry, failure))));
    return entry;
  }

  private boolean makeRoom(long wanted) {
    long now = host.nanos();
    for (Iterator<Entry> oldest = entries.values().iterator();
        bytes + wanted > capacity && oldest.hasNext(); ) {
      Entry entry = oldest.next();
      if ((!entry.unread || now - entry.usedNanos > UNREAD_NANOS) && drop(entry)) {
        oldest.remove();
      }
    }
    return bytes + wanted <= capacity || bytes == 0;
  }

  /// Drops what nobody has asked for in that time.
  synchronized void dropIdle(long idleNanos) {
    long now = host.nanos();
    entries.values().removeIf(entry -> now - entry.usedNanos >= idleNanos && drop(entry));
  }

  synchronized void dropTopics(Set<Uuid> ids) {
    entries.entrySet().removeIf(it -> ids.contains(it.getKey().topic) && drop(it.getValue()));
  }

  private boolean drop(Entry entry) {
    V part = entry.part;
    if (part != null) {
      resize(entry, 0);
      host.downloads().execute(() -> kind.drop(part));
    }
    return part != null;
  }

  private void resize(Entry entry, long to) {
    bytes += to - entry.bytes;
    entry.bytes = to;
  }

  synchronized long bytes() {
    return bytes;
  }

  private void onLoaded(Entry entry, V part) {
    synchronized (this) {
      loading--;
      entry.part = part;
      entry.usedNanos = host.nanos();
      resize(entry, kind.bytesOf(part));
    }
    wake(entry.waiting);
  }

  /// Readers just wait for a store that fails: some clients give up all their partitions at an
  /// error.
  private void onFailed(Order<V> order, Entry entry, IOException failure) {
    if (host.nanos() - warnedNanos >= WARNING_NANOS) {
      warnedNanos = host.nanos();
      LOG.warn("The {} cannot be read now: {}", order.segment, failure.toString());
    }
    synchronized (this) {
      loading--;
      resize(entry, 0);
      if (failure instanceof NoSuchFileException || failure instanceof DamagedBatchException) {
        entry.absence = NotCached.UNAVAILABLE;
      }
    }
    wake(entry.waiting);
    host.downloads()
        .after(
            FAILED_MS,
            () -> {
              synchronized (this) {
                entries.remove(order.key());
              }
              wake(entry.waiting);
            });
  }

  private void wake(Set<Runnable> waiting) {
    List<Runnable> all;
    synchronized (this) {
      all = List.copyOf(waiting);
      waiting.clear();
    }
    all.forEach(Runnable::run);
  }
}
