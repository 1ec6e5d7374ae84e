package io.millrace.admin.records.search;

import io.millrace.admin.client.CallFailure;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// How many searches run at a time. A user's next one ends the one before, since people type on.
/// Thread-safe.
public final class SearchSlots {

  private static final long PATIENCE_MS = 5_000;

  private final int ofUser;
  private final int ofNode;
  private final Map<KafkaPrincipal, Deque<Slot>> taken = new HashMap<>();
  private int count;

  public SearchSlots(int ofUser, int ofNode) {
    this.ofUser = ofUser;
    this.ofNode = ofNode;
  }

  /// The right to search, until it is closed.
  public final class Slot implements AutoCloseable {

    private final KafkaPrincipal user;
    private volatile boolean wanted = true;

    private Slot(KafkaPrincipal user) {
      this.user = user;
    }

    /// False when the user has begun another search.
    public boolean isWanted() {
      return wanted;
    }

    @Override
    public void close() {
      give(this);
    }
  }

  /// Waits a little where others are about to end.
  ///
  /// @throws CallFailure where too many search
  public synchronized Slot take(KafkaPrincipal user) throws CallFailure, InterruptedException {
    long untilMs = System.currentTimeMillis() + PATIENCE_MS;
    while (true) {
      Deque<Slot> own = taken.computeIfAbsent(user, _ -> new ArrayDeque<>());
      if (own.size() < ofUser && count < ofNode) {
        var slot = new Slot(user);
        own.addLast(slot);
        count++;
        return slot;
      }
      if (own.size() >= ofUser) {
        own.getFirst().wanted = false;
      }
      long leftMs = untilMs - System.currentTimeMillis();
      if (leftMs <= 0) {
        throw new CallFailure(
            429, count + " searches are running on this node. Try again when one has finished");
      }
      wait(leftMs);
    }
  }

  private synchronized void give(Slot slot) {
    Deque<Slot> own = taken.get(slot.user);
    if (own != null && own.remove(slot)) {
      count--;
      if (own.isEmpty()) {
        taken.remove(slot.user);
      }
      notifyAll();
    }
  }
}
