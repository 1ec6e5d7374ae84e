package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs of groups: their coordinator and what it writes.
final class GroupMutants {

  private static final String ANY =
      "nodes=3 durability=page-cache seconds=20 workloads=idempotent,classic-group,consumer-group"
          + " faults=";

  private GroupMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "commits an offset before its record is replicated",
                ANY + "kill,cut,pause",
                in("coordination.log.HostedPartitionLog", "follow").takes("awaitAck", "NONE"))
            .caught(1, Set.of("CommitStays")));
  }
}
