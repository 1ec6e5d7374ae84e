package io.millrace.replication.partition;

import io.millrace.log.history.Facts;
import io.millrace.log.history.Facts.Election;
import io.millrace.replication.policy.HistoryRules;

/// Collects the [Facts] about a replica's log. Under the partition's guard.
final class ReplicaFacts {

  private ReplicaFacts() {}

  static Facts of(Replica replica, Facts.Corruption corruption) {
    HistoryRules rules = replica.history();
    return new Facts(
        replica.log().localStartOffset(),
        replica.log().logEndOffset(),
        replica.highWatermark(),
        election(replica),
        rules.discardedFrom(replica.view()),
        corruption,
        rules.isShared(),
        false);
  }

  private static Election election(Replica replica) {
    if (replica.history().followsUpstreamTruncations(replica.view())) {
      return Election.POSSIBLY_UNCLEAN;
    }
    if (Math.max(replica.roles().uncleanEpoch(), replica.host().uncleanEpoch(replica.id()))
        > replica.log().latestEpoch()) {
      return Election.UNCLEAN;
    }
    return replica.settings().uncleanElection() ? Election.POSSIBLY_UNCLEAN : Election.CLEAN;
  }
}
