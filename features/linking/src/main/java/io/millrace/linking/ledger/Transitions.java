package io.millrace.linking.ledger;

import static io.millrace.admin.link.LinkState.CANCELLING;
import static io.millrace.admin.link.LinkState.DEMOTED;
import static io.millrace.admin.link.LinkState.FAILED_OVER;
import static io.millrace.admin.link.LinkState.FAILING_OVER;
import static io.millrace.admin.link.LinkState.FENCED;
import static io.millrace.admin.link.LinkState.MIRRORING;
import static io.millrace.admin.link.LinkState.PAUSED;
import static io.millrace.admin.link.LinkState.PRIMARY;
import static io.millrace.admin.link.LinkState.PROMOTING;
import static io.millrace.admin.link.LinkState.REVERSING;
import static io.millrace.admin.link.LinkState.STOPPED;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LedgerEntry.Cause;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.state.Claim;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/// The transition function of a link. A plan shows its result, and applying the plan stores it.
///
/// `decision` and `seen` form a vector clock of the two clusters. A cluster gives up the primary
/// role only for a decision that was made in knowledge of its own. If neither cluster has seen the
/// other's, both keep their records until an operator repeats the failover in one of them.
public final class Transitions {

  /// @param controlsRemote whether a switch takes the primary role from the remote cluster
  /// @param accepted the risks that the operator accepts with a command
  public record Inputs(String link, boolean controlsRemote, long nowMs, List<String> accepted) {}

  /// @param next equal to the last entry if nothing changes
  public record Transition(LedgerEntry next, Review review) {

    /// @throws InvalidRequestException if the event was refused
    public Transition orThrow() {
      if (!review.refusals().isEmpty()) {
        throw new InvalidRequestException(review.refusals().getFirst());
      }
      return this;
    }
  }

  private final LedgerEntry last;
  private final Inputs inputs;

  // The next entry.
  private LinkState state;
  private int epoch;
  private int decision;
  private int seen;
  private ClusterIdentity remote;
  private @Nullable Long timeoutMs;

  private Review review = Review.SAFE;
  private boolean forcesEntry;

  private Transitions(LedgerEntry last, Inputs inputs) {
    this.last = last;
    this.inputs = inputs;
    state = last.state();
    epoch = last.epoch();
    decision = last.decision();
    seen = last.seen();
    remote = last.remote();
  }

  /// The first entry of a mirror. It continues the clock of an earlier link that the source has
  /// kept.
  public static LedgerEntry create(Claim source, long nowMs) {
    return new LedgerEntry(
        1,
        nowMs,
        Cause.CREATE,
        MIRRORING,
        source.epoch(),
        Math.max(0, source.seen()),
        source.decision(),
        source.cluster(),
        List.of(),
        null);
  }

  /// The state of a source that has not stored the link.
  public static LedgerEntry origin(ClusterIdentity mirror) {
    return new LedgerEntry(0, 0, Cause.CREATE, PRIMARY, 0, 0, 0, mirror, List.of(), null);
  }

  public static Transition decide(LedgerEntry last, LinkEvent event, Inputs inputs) {
    var next = new Transitions(last, inputs);
    return switch (event) {
      case LinkEvent.Pause _ -> next.pause();
      case LinkEvent.Resume resume -> next.resume(resume);
      case LinkEvent.Redefine _ -> next.redefine();
      case LinkEvent.Promote promote ->
          next.startSwitch(PROMOTING, Cause.PROMOTE, promote.timeoutMs());
      case LinkEvent.Reverse reverse -> next.reverse(reverse);
      case LinkEvent.TimedOut _ -> next.timeOut();
      case LinkEvent.Failover failover ->
          last.state().claimsPrimary() ? next.confirm(failover) : next.failOver(failover);
      case LinkEvent.Notified(Claim sender) -> next.follow(sender);
      case LinkEvent.NotifiedByThird notice -> next.followThird(notice);
      case LinkEvent.Completed _ -> next.complete();
      case LinkEvent.Identified(ClusterIdentity found) -> next.identify(found);
    };
  }

  private Transition redefine() {
    forcesEntry = true;
    return result(Cause.CREATE);
  }

  private Transition pause() {
    if (state != MIRRORING && state != PAUSED) {
      return wrongState("paused");
    }
    state = PAUSED;
    return result(Cause.PAUSE);
  }

  private Transition resume(LinkEvent.Resume event) {
    if (event.found() instanceof ClusterIdentity found && !remote.hasSameHistory(found)) {
      if (state.claimsPrimary()) {
        requireConsent(
            Risk.Kind.UNKNOWN,
            "The remote cluster was replaced or restored, so the records that only it had are unknown. The link continues with it as it is now.");
      } else if (remote.isSameCluster(found)) {
        requireConsent(
            Risk.Kind.LOSES_RECORDS,
            "The source was restored. Records that it lacks move to side topics, and its older offsets, settings and ACLs replace the copies. To keep them, use failover.");
      } else {
        return refuse(
            "The source was replaced by a cluster without the mirrored data. Use failover, or delete the link.");
      }
      remote = found;
    }
    forcesEntry =
        event.losses().stream().map(Risk.Kind::toString).anyMatch(inputs.accepted::contains);
    if (state.isSwitching() && inputs.controlsRemote) {
      state = CANCELLING;
      epoch++;
    } else if (state.isSwitching() || state == PAUSED) {
      state = MIRRORING;
    } else if (!state.fetches() && !forcesEntry && remote.equals(last.remote())) {
      return wrongState("resumed");
    }
    return result(Cause.RESUME);
  }

  private Transition reverse(LinkEvent.Reverse event) {
    if (state == STOPPED || (state == PRIMARY && event.remoteIsOutdated())) {
      state = FAILED_OVER;
      return result(Cause.REVERSE);
    }
    return startSwitch(REVERSING, Cause.REVERSE, event.timeoutMs());
  }

  private Transition startSwitch(LinkState target, Cause cause, @Nullable Long requestedMs) {
    if (requestedMs != null && (requestedMs <= 0 || requestedMs > Integer.MAX_VALUE)) {
      return refuse("The timeout must be between 1 ms and 24 days.");
    }
    if (state == MIRRORING || state == PAUSED) {
      // A source that is not fenced accepts writes throughout.
      timeoutMs = inputs.controlsRemote ? requestedMs : null;
      state = target;
      epoch++;
      recordDecision();
    } else if (state == target) {
      forcesEntry = !last.accepted().containsAll(inputs.accepted);
    } else if (!state.acceptsWrites()) {
      return wrongState("switched");
    }
    return result(cause);
  }

  /// Only this cluster can cancel: the source does not know whether the switch has completed.
  private Transition timeOut() {
    if (state.isSwitching() && last.timeoutMs() != null) {
      state = CANCELLING;
      epoch++;
      timeoutMs = last.timeoutMs();
    }
    return result(Cause.RESUME);
  }

  private Transition failOver(LinkEvent.Failover event) {
    Claim other = event.remote();
    if (state.hasYielded() && (other == null || other.state().claimsPrimary())) {
      requireConsent(
          Risk.Kind.LOSES_RECORDS,
          "This cluster is a former primary. All records that the remote cluster has accepted since it took over will leave its topics. To keep them, run reverse there, then here.");
    }
    if (other == null) {
      epoch++;
    } else {
      overrule(other);
    }
    state = FAILING_OVER;
    recordDecision();
    return result(Cause.FAILOVER);
  }

  /// A failover in a cluster that has the primary role. It is a mere repetition only if the remote
  /// cluster is known to have no competing claim.
  private Transition confirm(LinkEvent.Failover event) {
    Claim other = event.remote();
    forcesEntry = state == FAILING_OVER && !last.accepted().containsAll(inputs.accepted);
    if (!inputs.controlsRemote || (other != null && !competes(other))) {
      return result(Cause.FAILOVER);
    }
    if (other != null) {
      requireConsent(
          Risk.Kind.LOSES_RECORDS,
          "The remote cluster is a primary too. It becomes the mirror, and the records that only it has move to its side topics.");
      overrule(other);
      state = state == FAILING_OVER || event.lacksLease() ? FAILING_OVER : FAILED_OVER;
    } else {
      Risk risk =
          risk(
              Risk.Kind.TWO_WRITERS,
              "The remote cluster is unreachable, and may have failed over. If so, both clusters keep their records until you repeat the failover in one of them.");
      review = Review.of(last.sequence() == 0 ? risk.requiringConsent() : risk);
      if (event.lacksLease() && state != FAILING_OVER) {
        // The witness grants the higher epoch, and a failover of the remote cluster has used the
        // next.
        epoch += 2;
        state = FAILING_OVER;
      } else if (state == PRIMARY) {
        state = FAILED_OVER;
      }
    }
    recordDecision();
    return result(Cause.FAILOVER);
  }

  private boolean competes(Claim other) {
    boolean demotesRemote = state == FAILING_OVER || state == FAILED_OVER;
    return other.state().claimsPrimary() && !(demotesRemote && supersedes(own(), other));
  }

  private Transition follow(Claim sender) {
    if (!remote.hasSameHistory(sender.cluster())) {
      return refuse(remote.describeChange(sender.cluster()));
    }
    LinkState wanted;
    boolean follows = sender.epoch() > epoch;
    if (sender.state() == CANCELLING) {
      if (!follows || (state != FENCED && state != PRIMARY)) {
        return result(Cause.REMOTE);
      }
      wanted = PRIMARY;
    } else if (sender.state().isSwitching()) {
      if (state == FENCED
          ? sender.epoch() < epoch
          : !state.acceptsWrites() || !supersedes(sender, own())) {
        return keepRole(sender);
      }
      wanted = FENCED;
    } else if (sender.state() == FAILED_OVER) {
      if (state.claimsPrimary() && !supersedes(sender, own())) {
        return keepRole(sender);
      }
      follows |= sender.epoch() == epoch && state == FENCED;
      wanted = DEMOTED;
    } else {
      return refuse("Unexpected link state " + sender.state() + ".");
    }
    if (follows) {
      state = wanted;
      epoch = sender.epoch();
    }
    seen = Math.max(seen, sender.decision());
    decision = Math.max(decision, sender.seen());
    remote = remote.completedBy(sender.cluster());
    return result(Cause.REMOTE);
  }

  /// The sender becomes the remote cluster if this one yields to it.
  private Transition followThird(LinkEvent.NotifiedByThird notice) {
    Claim sender = notice.sender();
    boolean later = sender.epoch() > epoch && sender.seen() >= decision;
    if (sender.state() == CANCELLING
        || (sender.state() == FAILING_OVER
            && (later || !(state.claimsPrimary() || state.isSwitching())))) {
      return result(Cause.REMOTE);
    }
    boolean yields;
    if (sender.state() == FAILING_OVER) {
      yields =
          state.isSwitching()
              || (state == FAILING_OVER
                  && sender.cluster().qualifiedId().compareTo(notice.receiver().qualifiedId()) < 0);
    } else if (sender.state() == FAILED_OVER) {
      yields = state.acceptsWrites() ? later : sender.epoch() > Math.min(epoch, seen);
    } else {
      yields = sender.state() == REVERSING && state.acceptsWrites() && later;
    }
    if (!yields) {
      return state.acceptsWrites()
          ? keepRole(sender)
          : refuse(
              "In another region the link is "
                  + state
                  + " in epoch "
                  + epoch
                  + ", which takes precedence.");
    }
    state = sender.state() == FAILED_OVER ? DEMOTED : FENCED;
    epoch = Math.max(epoch, sender.epoch());
    // A failover that has not completed may still yield to another.
    seen = Math.max(seen, sender.state() == FAILING_OVER ? 0 : sender.decision());
    decision = Math.max(decision, sender.seen());
    remote = sender.cluster();
    return result(Cause.REMOTE);
  }

  /// The decision of a PRIMARY is known to its mirror, even if an earlier release has not stored
  /// it.
  private static boolean supersedes(Claim later, Claim earlier) {
    return later.epoch() > earlier.epoch()
        && (earlier.state() == PRIMARY || later.seen() >= earlier.decision());
  }

  private Transition keepRole(Claim sender) {
    return refuse(
        sender.state() == FAILED_OVER && !(state == FAILED_OVER && supersedes(own(), sender))
            ? LinkStatus.TWO_PRIMARIES
                + " Both have failed over, and the order is unknown, so neither is truncated. In the cluster whose records must stay, run: millrace link failover "
                + inputs.link
                + " --accept loses-records --execute"
            : "In the remote cluster the link is "
                + state
                + " in epoch "
                + epoch
                + ", which takes precedence.");
  }

  private Transition complete() {
    state =
        switch (state) {
          case PROMOTING -> STOPPED;
          case REVERSING -> FAILED_OVER;
          case FAILING_OVER -> inputs.controlsRemote ? FAILED_OVER : STOPPED;
          case FAILED_OVER -> PRIMARY;
          case CANCELLING, DEMOTED -> MIRRORING;
          case MIRRORING, PAUSED, PRIMARY, STOPPED, FENCED -> state;
        };
    return result(Cause.COMPLETED);
  }

  private Transition identify(ClusterIdentity found) {
    if (remote.hasSameHistory(found)) {
      remote = remote.completedBy(found);
    }
    return result(Cause.IDENTIFIED);
  }

  private void overrule(Claim other) {
    seen = Math.max(seen, other.decision());
    decision = Math.max(decision, other.seen());
    epoch = Math.max(epoch, other.epoch()) + 1;
  }

  /// Decisions are at least epochs, which is all that an earlier release can have seen.
  private void recordDecision() {
    decision = Math.max(epoch, Math.max(decision, last.epoch()) + 1);
  }

  private Claim own() {
    return Claim.of(remote, last);
  }

  private Risk risk(Risk.Kind kind, String detail) {
    return Risk.of(kind, "link " + inputs.link, detail);
  }

  private void requireConsent(Risk.Kind kind, String detail) {
    review = review.and(Review.of(risk(kind, detail).requiringConsent()));
  }

  private Transition wrongState(String participle) {
    return refuse(
        "The link '"
            + inputs.link
            + "' is "
            + state
            + " in this cluster and cannot be "
            + participle
            + ".");
  }

  private Transition refuse(String reason) {
    return new Transition(last, Review.refused(reason));
  }

  private Transition result(Cause cause) {
    if (!forcesEntry
        && new Claim(remote, state, epoch, decision, seen).equals(Claim.of(last.remote(), last))) {
      return new Transition(last, review);
    }
    // Consent and the timeout last until their switch ends.
    boolean continues = state == last.state() && (state.isSwitching() || state == FAILING_OVER);
    List<String> accepted =
        Stream.concat(
                inputs.accepted.stream(), continues ? last.accepted().stream() : Stream.empty())
            .distinct()
            .sorted()
            .toList();
    var next =
        new LedgerEntry(
            last.sequence() + 1,
            inputs.nowMs,
            cause,
            state,
            epoch,
            decision,
            seen,
            remote,
            accepted,
            continues ? last.timeoutMs() : timeoutMs);
    LedgerInvariants.checkTransition(last, next);
    return new Transition(next, review);
  }
}
