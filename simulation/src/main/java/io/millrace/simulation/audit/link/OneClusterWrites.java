package io.millrace.simulation.audit.link;

import io.millrace.simulation.audit.InvariantBroken;

/// After a planned switch, or with a lease, the old primary acknowledges nothing once the new one
/// has.
public final class OneClusterWrites {

  private OneClusterWrites() {}

  public static void check(LinkLedger ledger, int generation) {
    if (ledger.overlapsSuccessor(generation)) {
      throw new InvariantBroken(
          OneClusterWrites.class,
          "generation " + generation + " acknowledged a write after its successor");
    }
  }
}
