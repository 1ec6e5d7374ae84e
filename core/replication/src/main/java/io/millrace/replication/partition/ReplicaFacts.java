package io.millrace.replication.partition;

import io.millrace.log.history.Facts;
import io.millrace.log.history.Facts.Election;

/// Collects the [Facts] about a replica's log. Under the partition's guard.
final class ReplicaFacts {

  private ReplicaFacts() {}

  static Facts of(Replica replica, Facts.Corruption corruption) {
    var local =
        new Facts(
            replica.log().localStartOffset(),
            replica.log().logEndOffset(),
            replica.highWatermark(),
            election(replica),
            Long.MAX_VALUE,
            corruption,
            false,
            false);
    return replica.history().amend(replica.view(), local);
  }

  private static Election election(Replica replica) {

    if (Math.max(replica.roles().uncleanEpoch(), replica.host().uncleanEpoch(replica.id()))
        > replica.log().latestEpoch()) {
      return Election.UNCLEAN;
    }
    return replica.settings().uncleanElection() ? Election.POSSIBLY_UNCLEAN : Election.CLEAN;
  }
}
