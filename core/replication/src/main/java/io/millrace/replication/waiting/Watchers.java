package io.millrace.replication.waiting;

import java.util.Arrays;

/// Who wants to hear when a partition moves on. A monitor of its own, since who tells them holds no
/// other guard.
public final class Watchers {

  private static final Watcher[] NOBODY = {};

  private volatile Watcher[] watching = NOBODY;

  /// A fetch that names a partition a hundred thousand times watches it once.
  public synchronized void add(Watcher watcher) {
    Watcher[] before = watching;
    if (indexOf(before, watcher) < 0) {
      Watcher[] more = Arrays.copyOf(before, before.length + 1);
      more[before.length] = watcher;
      watching = more;
    }
  }

  public synchronized void remove(Watcher watcher) {
    Watcher[] before = watching;
    int index = indexOf(before, watcher);
    if (index >= 0) {
      Watcher[] rest = before.length == 1 ? NOBODY : Arrays.copyOf(before, before.length - 1);
      System.arraycopy(before, index + 1, rest, index, before.length - index - 1);
      watching = rest;
    }
  }

  private static int indexOf(Watcher[] all, Watcher watcher) {
    for (int i = 0; i < all.length; i++) {
      if (all[i] == watcher) {
        return i;
      }
    }
    return -1;
  }

  /// How many stay until they are removed.
  public int size() {
    return staying(watching, false);
  }

  public boolean isEmpty() {
    return watching.length == 0;
  }

  public void signal() {
    signal(false);
  }

  /// @param uncommitted whether only the log end has moved
  public void signal(boolean uncommitted) {
    Watcher[] told = watching;
    if (staying(told, uncommitted) < told.length) {
      told = release(uncommitted);
    }
    for (Watcher watcher : told) {
      if (!uncommitted || watcher.readsUncommitted()) {
        watcher.signal();
      }
    }
  }

  /// Those who leave do so before they are told: they may come back at once.
  private synchronized Watcher[] release(boolean uncommitted) {
    Watcher[] told = watching;
    int stay = staying(told, uncommitted);
    Watcher[] rest = stay == 0 ? NOBODY : new Watcher[stay];
    int next = 0;
    for (Watcher watcher : told) {
      if (stays(watcher, uncommitted)) {
        rest[next++] = watcher;
      }
    }
    watching = rest;
    return told;
  }

  private static int staying(Watcher[] all, boolean uncommitted) {
    int staying = 0;
    for (Watcher watcher : all) {
      staying += stays(watcher, uncommitted) ? 1 : 0;
    }
    return staying;
  }

  private static boolean stays(Watcher watcher, boolean uncommitted) {
    return !watcher.leavesWhenTold() || (uncommitted && !watcher.readsUncommitted());
  }
}
