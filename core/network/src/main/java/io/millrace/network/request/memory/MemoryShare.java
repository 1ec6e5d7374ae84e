package io.millrace.network.request.memory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A bounded amount of memory that connections take as they need it, and wait for. A monitor;
/// shared by all loops.
///
/// A connection takes more and more while its request arrives. Nobody can be stuck because all hold
/// some and wait for the rest: memory is given only if all that hold some could still be finished
/// one after the other, those first that lack least (the banker's algorithm). Claims that hold
/// nothing yet are queued, and their owners take turns.
public final class MemoryShare {

  /// What one connection has of a share. Guarded by the share, except for `waits`.
  public static final class Claim {
    private final Consumer<Claim> onGranted;
    private long held;
    private long wanted;
    private volatile Object owner = this;

    /// What it will hold in the end.
    private long whole;

    /// Whether the connection is in line. Belongs to its loop.
    private boolean waits;

    /// @param onGranted called on the thread that made room; posts a message
    public Claim(Consumer<Claim> onGranted) {
      this.onGranted = onGranted;
    }

    /// @param application compared with `equals`
    public void setOwner(Object application) {
      owner = application;
    }

    /// On the connection's loop.
    public boolean waits() {
      return waits;
    }

    /// The connection has heard that it got what it wanted. On its loop.
    public void goOn() {
      waits = false;
    }

    /// On the connection's loop, while it does not wait.
    public long held() {
      return held;
    }

    private long missing() {
      return whole - held;
    }
  }

  private final long limit;
  private final Object guard = new Object();
  private final LinkedHashSet<Claim> holders = new LinkedHashSet<>();
  private final List<Claim> line = new ArrayList<>();
  private long used;

  /// No holder lacks more than this. Avoids a scan of the holders while memory is plentiful.
  private long largestWhole;

  private volatile boolean shortage;

  public MemoryShare(long limit) {
    this.limit = limit;
  }

  /// Lets a connection hold `bytes` bytes in all, of `whole` that it will need. If there is no room
  /// now, the claim is in line until `onGranted` is called.
  public boolean take(Claim claim, long bytes, long whole) {
    synchronized (guard) {
      long most = Math.min(bytes, limit);
      if (most <= claim.held) {
        return true;
      }
      claim.whole = Math.min(whole, limit);
      largestWhole = Math.max(largestWhole, claim.whole);
      boolean first = claim.held > 0 || line.stream().allMatch(other -> other.held > 0);
      if (first && give(claim, most)) {
        return true;
      }
      claim.wanted = most;
      claim.waits = true;
      line.add(fairPosition(claim), claim);
      shortage = true;
      return false;
    }
  }

  /// An owner's n-th waiting claim goes ahead of any owner's (n+1)-th.
  private int fairPosition(Claim claim) {
    long rank = 1 + line.stream().filter(other -> other.owner.equals(claim.owner)).count();
    Map<Object, Integer> counts = new HashMap<>();
    int position = 0;
    while (position < line.size()
        && counts.merge(line.get(position).owner, 1, Integer::sum) <= rank) {
      position++;
    }
    return position;
  }

  /// Gives what is asked for if all holders could still be finished afterwards.
  private boolean give(Claim claim, long bytes) {
    long before = claim.held;
    used += bytes - before;
    claim.held = bytes;
    boolean isNew = holders.add(claim);
    if (canFinishAll()) {
      return true;
    }
    used -= bytes - before;
    claim.held = before;
    if (isNew) {
      holders.remove(claim);
    }
    return false;
  }

  private boolean canFinishAll() {
    long free = limit - used;
    if (largestWhole <= free) {
      return true;
    }
    long most = 0;
    for (Claim holder : holders) {
      most = Math.max(most, holder.missing());
    }
    if (most <= free || free < 0) {
      return free >= 0;
    }
    Claim[] inOrder = holders.toArray(Claim[]::new);
    Arrays.sort(inOrder, (a, b) -> Long.compare(a.missing(), b.missing()));
    for (Claim next : inOrder) {
      if (next.missing() > free) {
        return false;
      }
      free += next.held;
    }
    return true;
  }

  /// Gives back all that the claim has, and its place in line.
  public void release(Claim claim) {
    List<Claim> granted = new ArrayList<>();
    synchronized (guard) {
      if (holders.remove(claim)) {
        used -= claim.held;
        claim.held = 0;
      }
      if (!line.isEmpty()) {
        line.remove(claim);
        advance(granted);
        shortage = !line.isEmpty();
      }
    }
    granted.forEach(next -> next.onGranted.accept(next));
  }

  private void advance(List<Claim> granted) {
    boolean mayBegin = true;
    for (Iterator<Claim> waiting = line.iterator(); waiting.hasNext(); ) {
      Claim next = waiting.next();
      if ((next.held > 0 || mayBegin) && give(next, next.wanted)) {
        granted.add(next);
        waiting.remove();
      } else {
        mayBegin &= next.held > 0;
      }
    }
  }

  /// Whether somebody waits.
  public boolean isShort() {
    return shortage;
  }

  /// Bytes that are taken.
  public long used() {
    synchronized (guard) {
      return used;
    }
  }

  public long limit() {
    return limit;
  }

  public int waiting() {
    synchronized (guard) {
      return line.size();
    }
  }
}
