package io.millrace.linking.ledger;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LedgerEntry.Cause;
import io.millrace.admin.link.LinkState;
import io.millrace.linking.cut.PartitionCut;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.runtime.Invariant;

/// The assertions of links. A violation prevents the step, and appears in the link's status.
public final class LedgerInvariants {
  private LedgerInvariants() {}

  static void checkTransition(LedgerEntry last, LedgerEntry next) {
    boolean yieldsToThird =
        next.cause() == Cause.REMOTE
            && next.state().hasYielded()
            && !last.remote().isSameCluster(next.remote());
    Invariant.check(
        next.epoch() >= last.epoch()
            && next.decision() >= last.decision()
            && next.seen() >= last.seen(),
        "the clocks of a link never go back");
    if (last.state().claimsPrimary() && !next.state().claimsPrimary()) {
      Invariant.check(
          next.cause() == Cause.REMOTE
              && next.state().hasYielded()
              && (next.epoch() > last.epoch() || (yieldsToThird && !last.state().acceptsWrites())),
          "a primary yields only to a later claim, and stops writing before it mirrors");
    }
    if (!last.state().acceptsWrites() && next.state().acceptsWrites()) {
      Invariant.check(
          next.cause() == (last.state() == LinkState.FENCED ? Cause.REMOTE : Cause.COMPLETED),
          "writes begin only when a switch is complete or cancelled");
    }
    Invariant.check(
        last.remote().hasSameHistory(next.remote())
            || next.cause() == Cause.RESUME
            || yieldsToThird,
        "only an operator accepts another history of the remote cluster");
  }

  /// Before a topic is opened for writes, or for the link's truncations.
  public static void checkMode(LedgerEntry last, Mode mode) {
    Invariant.check(
        (mode == Mode.WRITABLE) == last.state().acceptsWrites(),
        "a topic becomes %s, but its ledger says %s",
        mode,
        last.state());
  }

  /// Before a log is truncated to match this source.
  ///
  /// @param last the entry under which the truncation was started
  public static void checkTruncation(LedgerEntry last, LinkedTopic topic, ClusterIdentity source) {
    Invariant.check(
        topic.isMirror() && last.state().fetches(), "only a running mirror is truncated");
    Invariant.check(
        last.remote().hasSameHistory(source),
        "a mirror is truncated only to match the source in its ledger");
  }

  /// Before a log is truncated to the closed cut.
  public static void checkCut(LinkedTopic topic, PartitionCut cut, long offset) {
    Invariant.check(
        topic.isMirror() && offset >= cut.stableOffset(),
        "a failover removes no record that read_committed has returned");
  }
}
