package io.millrace.linking.ledger;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LedgerEntry.Cause;
import io.millrace.admin.link.LinkState;
import io.millrace.linking.ledger.Transitions.Transition;
import io.millrace.linking.state.Claim;
import io.millrace.runtime.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A source with two mirrors. Each link has two ends, whose indexes differ in the lowest bit; the
/// even ends are in the source. A sent notice stays in the network, and can arrive at any time.
///
/// @param commands the number of commands and cluster losses so far, which serves as real time
record ClusterModel(List<End> ends, int commands) {
  static final ClusterIdentity ORIGINAL = new ClusterIdentity("id", "first", 0);

  /// @param decidedAt the time of the last accepted command that claimed the primary role
  /// @param failedOver whether that command was a failover
  /// @param notice the last one that this end has sent
  /// @param followed the entry that the other end has acknowledged; a crash forgets it
  record End(
      ClusterIdentity self,
      LedgerEntry last,
      int decidedAt,
      boolean failedOver,
      @Nullable End notice,
      @Nullable LedgerEntry followed) {
    LinkState state() {
      return last.state();
    }

    Claim claim() {
      return Claim.of(self, last);
    }

    End with(LedgerEntry entry) {
      // Fields without an effect on later transitions would multiply the states.
      var plain =
          new LedgerEntry(
              1,
              0,
              Cause.CREATE,
              entry.state(),
              entry.epoch(),
              entry.decision(),
              entry.seen(),
              entry.remote(),
              List.of(),
              entry.timeoutMs());
      return new End(
          self, plain, decidedAt, failedOver, notice, plain.equals(followed) ? followed : null);
    }

    End with(@Nullable End sent, @Nullable LedgerEntry acknowledged) {
      return new End(self, last, decidedAt, failedOver, sent, acknowledged);
    }

    boolean notifies() {
      return state().isSwitching()
          || state() == LinkState.CANCELLING
          || state() == LinkState.FAILED_OVER;
    }
  }

  static ClusterModel of(int links) {
    End source = origin(ORIGINAL);
    End mirror = source.with(Transitions.create(source.claim(), 0));
    return new ClusterModel(List.of(source, mirror, source, mirror).subList(0, 2 * links), 0);
  }

  private static End origin(ClusterIdentity self) {
    LedgerEntry entry = Transitions.origin(ORIGINAL);
    return new End(self, entry, 0, false, null, null).with(entry);
  }

  static Transition decide(End end, LinkEvent event) {
    Transition result =
        Transitions.decide(end.last, event, new Transitions.Inputs("dr", true, 0, List.of()));
    Invariant.check(
        result.review().refusals().isEmpty() || result.next().equals(end.last),
        "a refusal changes nothing");
    return result;
  }

  /// The operator accepts every risk.
  ClusterModel command(int at, LinkEvent event) {
    End end = ends.get(at);
    LedgerEntry next = decide(end, event).next();
    boolean failover = event instanceof LinkEvent.Failover;
    End decided =
        failover || next.decision() > end.last.decision()
            ? new End(end.self, end.last, commands + 1, failover, end.notice, end.followed)
            : end;
    return decided.with(next).equals(end)
        ? this
        : new ClusterModel(set(at, decided.with(next)).ends, commands + 1);
  }

  ClusterModel failover(int at, boolean cut) {
    End end = ends.get(at);
    End other = ends.get(at ^ 1);
    boolean asks =
        !cut
            && (end.state().claimsPrimary() || end.state().hasYielded())
            && other.self.equals(end.last.remote());
    return command(at, new LinkEvent.Failover(asks ? other.claim() : null, false));
  }

  /// The source returns from a backup that precedes all switches.
  ClusterModel restoreSource() {
    ClusterModel next = this;
    for (int at = 0; at < ends.size(); at += 2) {
      next = next.set(at, origin(new ClusterIdentity("id", "first", 1)));
    }
    return new ClusterModel(next.ends, commands + 1);
  }

  boolean isRestored() {
    return !ends.getFirst().self.equals(ORIGINAL);
  }

  ClusterModel send(int from) {
    End end = ends.get(from);
    return end.notifies() ? set(from, end.with(end.with(null, null), end.followed)) : this;
  }

  ClusterModel deliver(int from) {
    End receiver = ends.get(from ^ 1);
    if (!(ends.get(from).notice instanceof End sent)
        || !receiver.self.equals(sent.last.remote())
        || isHeldByOtherLink(from ^ 1)) {
      return this;
    }
    Transition result = decide(receiver, new LinkEvent.Notified(sent.claim()));
    LinkState state = result.next().state();
    Invariant.check(
        sent.self.equals(receiver.last.remote()) || result.next().equals(receiver.last),
        "a restored cluster changes nothing");
    if (state == LinkState.DEMOTED
        && (receiver.state().claimsPrimary()
            || (receiver.state() == LinkState.FENCED && sent.failedOver))) {
      Invariant.check(sent.decidedAt > receiver.decidedAt, "the last decision holds");
    }
    ClusterModel next = set(from ^ 1, receiver.with(result.next()));
    boolean followed =
        result.review().refusals().isEmpty()
            && !(sent.state() == LinkState.FAILED_OVER && state.hasYielded());
    return followed && sent.last.equals(ends.get(from).last)
        ? next.set(from, ends.get(from).with(sent, sent.last))
        : next;
  }

  /// The source's topics are read-only for one link at a time.
  private boolean isHeldByOtherLink(int at) {
    return ends.size() > 2 && at % 2 == 0 && !ends.get(at ^ 2).state().acceptsWrites();
  }

  ClusterModel complete(int at) {
    End end = ends.get(at);
    return end.notifies() && end.followed == null
        ? this
        : set(at, end.with(decide(end, new LinkEvent.Completed()).next()));
  }

  ClusterModel crash(int at) {
    return set(at, ends.get(at).with(ends.get(at).notice, null));
  }

  /// Runs without faults until nothing changes.
  ClusterModel settle() {
    ClusterModel next = this;
    for (int at = 0; at < ends.size(); at++) {
      next = next.send(at).deliver(at).complete(at);
    }
    return next.equals(this) ? this : next.settle();
  }

  long writers() {
    boolean source = ends.getFirst().state().acceptsWrites() && !isHeldByOtherLink(0);
    return (source ? 1 : 0)
        + IntStream.range(0, ends.size())
            .filter(at -> at % 2 == 1 && ends.get(at).state().acceptsWrites())
            .count();
  }

  private ClusterModel set(int at, End end) {
    List<End> next = new ArrayList<>(ends);
    next.set(at, end);
    return new ClusterModel(next, commands);
  }
}
