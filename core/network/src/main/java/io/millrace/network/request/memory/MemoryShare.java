package io.millrace.network.request.memory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// A bounded amount of memory that connections take as they need it, and wait for. A monitor;
/// shared by all loops.
///
/// A connection takes more and more while its request arrives. Nobody can be stuck because all hold
/// some and wait for the rest: memory is given only if all that hold some could still be finished
/// one after the other, those first that lack least (the banker's algorithm). Claims that hold
/// nothing yet are queued, and their owners take turns.
///
/// Slow clients can hold their memory for long. So each owner may have one claim that does not wait
/// for them, but is completed from an *overdraft* beyond the limit.
public final class MemoryShare {
  /// The overdraft is this part of the limit, and one claim gets at most half of it.
  private static final int OVERDRAFT_PART = 8;

  /// What one connection has of a share. Guarded by the share, except for `waits`.
  public static final class Claim {
    private final Consumer<Claim> onGranted;
    private long held;
    private long overdrawn;
    private long wanted;
    private volatile Object owner = this;

    /// What it will hold in the end. Like [#held] and [#wanted], without its overdraft.
    private long whole;

    /// Whether the connection is in line. Belongs to its loop.
    private boolean waits;

    /// @param onGranted called on the thread that made room; posts a message
    public Claim(Consumer<Claim> onGranted) {
      this.onGranted = onGranted;
    }

    /// Has no effect until the claim is released.
    ///
    /// @param application compared with `equals`
    public void setOwner(Object application) {
      if (held() == 0 && !waits) {
        owner = application;
      }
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
      return held + overdrawn;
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

  private final Set<Object> overdrawnOwners = new HashSet<>();
  private long overdrawn;
  private volatile boolean shortage;

  public MemoryShare(long limit) {
    this.limit = limit;
  }

  /// Lets a connection hold `bytes` bytes in all, of `whole` that it will need. If there is no room
  /// now, the claim is in line until `onGranted` is called.
  public boolean take(Claim claim, long bytes, long whole) {
    synchronized (guard) {
      long most = Math.min(bytes, limit) - claim.overdrawn;
      if (most <= claim.held) {
        return true;
      }
      claim.whole = Math.min(whole, limit) - claim.overdrawn;
      boolean first = claim.held > 0 || line.stream().allMatch(other -> other.held > 0);
      if ((first && give(claim, most)) || overdraw(claim)) {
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
    if (bytes - before > limit - used) {
      return false;
    }
    used += bytes - before;
    claim.held = bytes;
    boolean isNew = holders.add(claim);
    if (claim.missing() <= limit - used || canFinishAll()) {
      return true;
    }
    used -= bytes - before;
    claim.held = before;
    if (isNew) {
      holders.remove(claim);
    }
    return false;
  }

  private boolean overdraw(Claim claim) {
    long bytes = claim.missing();
    long maxBytes = limit / OVERDRAFT_PART;
    if (bytes > Math.min(maxBytes / 2, maxBytes - overdrawn) || !overdrawnOwners.add(claim.owner)) {
      return false;
    }
    overdrawn += bytes;
    claim.overdrawn = bytes;
    claim.whole = claim.held;
    return true;
  }

  private boolean canFinishAll() {
    long free = limit - used;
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
      if (claim.overdrawn > 0) {
        overdrawnOwners.remove(claim.owner);
        overdrawn -= claim.overdrawn;
        claim.overdrawn = 0;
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
      if (((next.held > 0 || mayBegin) && give(next, next.wanted)) || overdraw(next)) {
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
      return used + overdrawn;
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
