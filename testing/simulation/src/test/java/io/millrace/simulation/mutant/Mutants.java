package io.millrace.simulation.mutant;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// All planted bugs, and the few that every build tries.
final class Mutants {

  /// One of each kind, and quick. Scenes take no time.
  private static final Set<String> FEW =
      Set.of(
          "acknowledges acks=all before replication",
          "serves consumers beyond the high watermark",
          "stores a repeated batch again",
          "forgets producers at a start",
          "in a storm, a busy loop serves requests as they arrive",
          "despite a clock jump, a deleted topic bypasses the trash",
          "despite transactions, the RPO stays at zero",
          "tiering counts twice what is both local and remote",
          "tiering joins segments of replicas that compacted differently",
          "tiering compacts by transactions whose markers are only local",
          "tiering misses aborts whose markers lie in later segments",
          "a connection keeps a right that was taken");

  private Mutants() {}

  static List<Mutant> all() {
    List<Mutant> bugs =
        Stream.of(
                ReplicationMutants.all(),
                FrameMutants.all(),
                RegionMutants.all(),
                LinkMutants.all(),
                LogMutants.all(),
                JournalMutants.all(),
                ControlMutants.all(),
                IncidentMutants.all(),
                ExcuseMutants.all(),
                LateMutants.all(),
                QueueMutants.all(),
                SceneMutants.all(),
                StormMutants.all(),
                TierMutants.all(),
                TransactionMutants.all())
            .flatMap(List::stream)
            .toList();
    return Stream.concat(bugs.stream(), ObserverMutants.all(bugs).stream()).toList();
  }

  static List<Mutant> few() {
    return all().stream()
        .filter(mutant -> FEW.contains(mutant.name()) || mutant.isScene())
        .filter(mutant -> !mutant.name().startsWith(LinkMutants.PREFIX))
        .toList();
  }
}
