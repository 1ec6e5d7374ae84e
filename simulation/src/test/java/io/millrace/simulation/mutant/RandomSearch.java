package io.millrace.simulation.mutant;

import io.millrace.simulation.explore.ScenarioMatrix;
import io.millrace.simulation.generator.Features;
import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Program;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A planted bug that an exploration must find without its scene or scenario.
///
/// @param needs features and steps, separated by spaces. To save time, the search skips the
///   programs that lack one
record RandomSearch(String bug, String needs) {
  private static final int MAX_SEED = 100_000;

  static final List<RandomSearch> ALL =
      List.of(
          new RandomSearch("trusts restored metadata", "single restore-metadata"),
          new RandomSearch("trusts a restored replica", "single restore-node"),
          new RandomSearch("trusts a quorum of empty voters", "single empty-voters"),
          new RandomSearch("trusts a clone", "single clone"),
          new RandomSearch("trusts a log with a missing segment", "single missing-file"),
          new RandomSearch("trusts a wrong clock", "single wrong-clock"),
          new RandomSearch("a wrong clock expires an idle group", "single coordinator-clock"),
          new RandomSearch("trusts the high watermark of a later epoch", "single stall"),
          new RandomSearch(
              "does not retry the completion of a transaction",
              "single full-transaction-log transactional"),
          new RandomSearch("compaction pauses for minutes although logs are due", "default-timers"),
          new RandomSearch("does not replace an undecodable commit", "single unreadable-commit"),
          failover("a former primary drops its tail", "wan-cut"),
          failover("a failover aborts per partition", "wan-cut transactional"),
          failover(
              "healing keeps a log that was compacted in favor of its tail", "wan-cut compaction"));

  private static RandomSearch failover(String bug, String needs) {
    return new RandomSearch(LinkMutants.PREFIX + bug, "pair links/failover " + needs);
  }

  Mutant mutant() {
    return Mutants.all().stream().filter(it -> it.name().equals(bug)).findFirst().orElseThrow();
  }

  /// From an exploration without options, in the order of their seeds.
  Stream<Program> programs() {
    var matrix = new ScenarioMatrix("");
    return LongStream.rangeClosed(1, MAX_SEED)
        .mapToObj(seed -> Programs.of(seed, matrix.of(seed).toString()))
        .filter(program -> !program.topics().isEmpty() && meetsNeeds(program));
  }

  private boolean meetsNeeds(Program program) {
    List<String> features = Features.of(program, _ -> true);
    return Stream.of(needs.split(" ")).allMatch(it -> features.contains(it) || program.has(it));
  }
}
