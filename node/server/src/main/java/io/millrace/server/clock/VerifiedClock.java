package io.millrace.server.clock;

import static io.millrace.server.clock.ClockVote.agree;

import io.millrace.admin.report.ClockStatus;
import io.millrace.runtime.Clock;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The machine's clock while it agrees with the cluster's, and the cluster's time otherwise.
///
/// 1. Every read compares the wall clock with the monotonic one, so a jump is noticed before any
///    decision can use it.
/// 2. Expiry needs a confirmation, which lasts until the clock jumps or is contradicted.
/// 3. A jump of the majority is accepted only after a waiting period.
/// 4. A clock that another node has contradicted is not trusted when that node goes away.
///
/// Readable from any thread; [#onVote] is confined to one loop.
public final class VerifiedClock implements Clock {

  static final long VETO_MS = 60_000;

  /// The waiting period if there is no second clock.
  static final long UNWITNESSED_WAIT_MS = 3_600_000;

  /// @param current the origin of the latest majority
  /// @param accepted differs from `current` during a waiting period
  /// @param alone whether no other clock could be read
  private record State(long current, long accepted, boolean confirmed, boolean alone) {}

  private record Jump(long origin, long sinceMs) {}

  private final Clock machine;
  private final long majorityWaitMs;
  private final long startedMs;
  private volatile @Nullable State state;
  private @Nullable Jump pending;

  /// Whether two clocks have ever agreed.
  private boolean witnessed;

  /// This machine's origin when it was last contradicted, unless a majority has agreed since.
  private @Nullable Long disputed;

  /// This machine's origin in the last comparison.
  private volatile long compared;

  private volatile long vetoedUntilMs = Long.MIN_VALUE;

  private volatile @Nullable RecentJump jumps;

  /// The node's time when it last ran; -1 if that is unknown.
  private volatile long lastRunMs = -1;

  public VerifiedClock(Clock machine, long majorityWaitMs) {
    this.machine = machine;
    this.majorityWaitMs = majorityWaitMs;
    this.startedMs = monotonicMs();
  }

  /// Called once, before the first vote.
  public void recordJumps(RecentJump recent, long lastRunMs) {
    this.jumps = recent;
    this.lastRunMs = lastRunMs;
  }

  @Override
  public long recentJumpMs() {
    return jumps instanceof RecentJump recent ? recent.lengthMs(wallMs()) : 0;
  }

  @Override
  public long nanos() {
    return machine.nanos();
  }

  @Override
  public long wallMs() {
    State now = state;
    if (now == null) {
      return machine.wallMs();
    }
    // A suspended machine wakes up with a jump, and must accept its clients' timestamps at once.
    return now.alone ? Math.max(machine.wallMs(), timeAt(now.accepted)) : timeAt(now.current);
  }

  @Override
  public long comparedMs() {
    return state == null ? UNVERIFIED : wallMs();
  }

  @Override
  public long expiryMs() {
    State now = state;
    long wallMs = machine.wallMs();
    long monotonicMs = monotonicMs();
    return now != null
            && now.confirmed
            && !(now.alone && monotonicMs < vetoedUntilMs)
            && agree(wallMs, monotonicMs + now.accepted)
        ? wallMs
        : UNVERIFIED;
  }

  private long timeAt(long origin) {
    long wallMs = machine.wallMs();
    long expectedMs = monotonicMs() + origin;
    return agree(wallMs, expectedMs) ? wallMs : expectedMs;
  }

  long monotonicMs() {
    return Math.floorDiv(machine.nanos(), 1_000_000L);
  }

  long machineMs() {
    return machine.wallMs();
  }

  long machineOrigin() {
    return machine.wallMs() - monotonicMs();
  }

  long uptimeMs() {
    return monotonicMs() - startedMs;
  }

  /// How far the machine's clock is ahead of the accepted time; 0 within the tolerance.
  long jumpMs() {
    State now = state;
    return now == null || agree(machineOrigin(), now.accepted) ? 0 : machineOrigin() - now.accepted;
  }

  /// Whether the machine's clock has jumped ahead since its last comparison with others. If theirs
  /// have too, as after a suspend, [#wallMs] is too early until the next one.
  boolean mayBeBehind() {
    State now = state;
    return now != null
        && !now.alone
        && machineOrigin() - Math.max(compared, now.current) > ClockStatus.TOLERANCE_MS;
  }

  /// Pauses expiry for a minute, unless this node can read other clocks itself. Any thread.
  void veto() {
    vetoedUntilMs = monotonicMs() + VETO_MS;
  }

  void onVote(ClockVote vote) {
    if (!vote.isAlone() || mayDecideAlone(vote)) {
      apply(vote);
      compared = vote.own();
    }
  }

  private void apply(ClockVote vote) {
    State before = state;
    if (!vote.isAlone()) {
      boolean unchanged = witnessed && jumpMs() == 0 && vote.majority().isEmpty();
      disputed = vote.hasSupport() || unchanged ? null : vote.own();
    }
    // In a tie, a running node keeps its time.
    OptionalLong majority =
        vote.majority().isEmpty() && before == null ? vote.tieBreak() : vote.majority();
    if (majority.isEmpty()) {
      pending = null;
      state = before == null ? null : new State(before.accepted, before.accepted, false, false);
      return;
    }
    long origin = majority.getAsLong();
    long accepted =
        before == null || accepts(origin, before.accepted, vote) ? origin : before.accepted;
    long formerMs = before == null ? lastRunMs : monotonicMs() + before.accepted;
    if (formerMs >= 0 && jumps instanceof RecentJump recent) {
      recent.onStep(formerMs, monotonicMs() + accepted);
    }
    witnessed |= !vote.isAlone() && vote.majority().isPresent();
    // Voters that are merely unreachable must not stop retention: the disk would fill up.
    boolean stillConfirmed =
        before != null && before.confirmed && jumpMs() == 0 && vote.skews().isEmpty();
    state = new State(origin, accepted, vote.confirms() || stillConfirmed, vote.isAlone());
  }

  /// The only voter starts before its brokers, and waits for their clocks.
  private boolean mayDecideAlone(ClockVote vote) {
    return vote.confirms()
        && (disputed == null || !agree(disputed, vote.own()))
        && (witnessed || !vote.hasPeers() || uptimeMs() >= UNWITNESSED_WAIT_MS);
  }

  private boolean accepts(long origin, long accepted, ClockVote vote) {
    if (agree(origin, accepted) || (!witnessed && !vote.isAlone())) {
      pending = null;
      return true;
    }
    if (pending == null || !agree(origin, pending.origin)) {
      pending = new Jump(origin, monotonicMs());
    }
    return monotonicMs() - pending.sinceMs
        >= (vote.isAlone() ? UNWITNESSED_WAIT_MS : majorityWaitMs);
  }
}
