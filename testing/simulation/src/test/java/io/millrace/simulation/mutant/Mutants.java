package io.millrace.simulation.mutant;

import java.util.List;
import java.util.stream.Stream;

/// All planted bugs.
final class Mutants {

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
                DurabilityMutants.all(),
                ControlMutants.all(),
                IncidentMutants.all(),
                ExcuseMutants.all(),
                LateMutants.all(),
                QueueMutants.all(),
                SceneMutants.all(),
                StormMutants.all(),
                TierMutants.all(),
                CollectorMutants.all(),
                TransactionMutants.all())
            .flatMap(List::stream)
            .toList();
    return Stream.concat(bugs.stream(), ObserverMutants.all(bugs).stream()).toList();
  }
}
