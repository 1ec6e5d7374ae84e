package io.millrace.linking.state;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkState;

/// The position of the other cluster in a link: the fields of its last [LedgerEntry].
public record Claim(ClusterIdentity cluster, LinkState state, int epoch, int decision, int seen) {

  public static Claim of(ClusterIdentity cluster, LedgerEntry last) {
    return new Claim(cluster, last.state(), last.epoch(), last.decision(), last.seen());
  }

  /// An earlier release states only its epoch.
  public static Claim withoutLedger(ClusterIdentity cluster, LinkState state, int epoch) {
    return new Claim(cluster, state, epoch, epoch, epoch - 1);
  }
}
