package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Bugs that lose no record in their programs, so that the model passes them. An observer or a
/// producer must notice, although the program has a step or a property that could excuse it.
final class ObserverMutants {
  private static final String EVENTS =
      """
      topic events partitions=4
      client idempotent events
      """;

  private static final String EARLY_COMMIT = "commits without the followers";

  private ObserverMutants() {}

  /// @param bugs those of the other tables
  static List<Mutant> all(List<Mutant> bugs) {
    Function<String, Edit[]> edits =
        name ->
            bugs.stream()
                .filter(it -> it.name().equals(name))
                .findFirst()
                .orElseThrow()
                .edits()
                .toArray(Edit[]::new);
    Set<String> incomplete = Set.of("LeaderCandidateCompleteness");
    return List.of(
        Mutant.of(
                "observers: commits early before a refused unclean election",
                "scenario nodes=3 seconds=4 faults=delay\n"
                    + EVENTS
                    + "step 0 at 0 east elect-leaders topic=events partition=0 type=unclean\n"
                    + "step 1 at 1 east delay node=1 other=2 for=3 detail=149",
                edits.apply(EARLY_COMMIT))
            .caught(1, incomplete),
        Mutant.of(
                "observers: commits early in a mirror with retention",
                "scenario nodes=3 seconds=4 topology=pair faults=delay\n"
                    + EVENTS.replace("partitions=4", "partitions=4 retention.ms=15000")
                    + "step 0 at 1 west delay node=1 other=2 for=3 detail=149",
                edits.apply(EARLY_COMMIT))
            .caught(1, incomplete),
        Mutant.of(
                "observers: the journal never writes a group of a shared topic",
                "scenario nodes=1 seconds=3 durability=fsync\n" + EVENTS,
                edits.apply("the journal acknowledges a group that it never wrote"))
            .caught(1, Set.of("DurableEndHolds")),
        Mutant.of(
                "observers: a flush does not sync in a cluster with a bit flip",
                "scenario nodes=3 seconds=14 durability=fsync faults=bit-flip\n"
                    + EVENTS
                    + "step 0 at 12 east bit-flip node=1 other=2 for=1 detail=1",
                edits.apply("a flush does not sync the segment"))
            .caught(4, Set.of("SyncedSurvives")),
        Mutant.of(
                "observers: a handler fails in a cluster with faults",
                "scenario nodes=1 seconds=3 faults=delay\n" + EVENTS + "client consumer events",
                in("server.api.group.OffsetCommitHandler", "handle").doesNotCall("commitOffsets"))
            .caught(1, Set.of("NoHandlerFails")),
        Mutant.of(
                "producers: a valid sequence is rejected",
                "scenario nodes=1 seconds=3\n" + EVENTS,
                in("log.producer.ProducerTable", "sequenceFits").takes("continuesWith", false))
            .caught(1, Mutant.REPEATED));
  }
}
