package io.millrace.simulation.mutant;

import io.millrace.simulation.explore.ScenarioMatrix;
import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A planted bug that an exploration must find without its scene or scenario.
///
/// @param options of the exploration, as `millrace sim` takes them
/// @param needs settings, clients and kinds of steps, which no option selects. To save time, the
///   search skips the programs whose text lacks one, or has one that is marked with `!`
record RandomSearch(String bug, String options, List<String> needs) {
  private static final int MAX_SEED = 100_000;
  private static final String COMPACTED = "cleanup.policy=compact";
  private static final String TIERED = "remote.storage.enable";
  private static final String SHORT_SEGMENTS = "segment.ms=500";
  private static final String TOMBSTONES_EXPIRE = "delete.retention.ms";
  private static final String NO_SWITCH = "!links/";

  static final List<RandomSearch> ALL =
      List.of(
          single("trusts restored metadata", "nodes=1 faults=restore-metadata"),
          single("trusts a restored replica", "faults=restore-node"),
          single("takes a cold follower for one without the records", "faults=restore-files"),
          single("trusts a quorum of empty voters", "faults=empty-voters"),
          single("an impaired replica leaves a single copy in sync", "faults=second-failure"),
          single("an impaired replica leaves all copies in one zone", "faults=second-failure"),
          single(
              "groups get no offsets for added partitions",
              "nodes=1 seconds=16 faults=none workloads=mixed,operator,classic-group",
              "east create-partitions partitions=7 topic=events",
              "client consumer events classic-group"),
          single("trusts a clone", "faults=clone"),
          single(
              "trusts a log with a missing segment",
              "seconds=16 faults=missing-file",
              SHORT_SEGMENTS,
              "!" + TIERED),
          single("trusts a wrong clock", "faults=wrong-clock"),
          single("a wrong clock expires an idle group", "faults=coordinator-clock"),
          single(
              "trusts the high watermark of a later epoch",
              "faults=stall workloads=mixed,idempotent"),
          single(
              "does not retry the completion of a transaction",
              "nodes=1 faults=full-transaction-log",
              "transactional"),
          single(
              "compaction pauses for minutes although logs are due",
              "nodes=1 seconds=600 faults=none workloads=background,mixed",
              "!" + TIERED),
          single("does not replace an undecodable commit", "faults=unreadable-commit"),
          single(
              "a directory move confirms an inferred log start",
              "durability=page-cache faults=restore-files workloads=operator"),
          single(
              "a trash copy that follows an eviction counts as complete",
              "seconds=20 faults=disk-full workloads=mixed,operator",
              "set=" + COMPACTED,
              SHORT_SEGMENTS,
              "!min.cleanable.dirty.ratio=0 ",
              "!" + TIERED,
              "!node=2",
              "!node=3"),
          single(
              "a transaction commits without a topic that is in the trash",
              "nodes=1 faults=none workloads=mixed,operator",
              "client transactional payments",
              "east delete-topics topic=payments",
              "!trash/",
              "!" + COMPACTED,
              "!retention"),
          single(
              "tiering lets a deposed leader delete its successor's manifest",
              "durability=page-cache seconds=24 faults=lost-catalog,cut-pair workloads=mixed,tiered",
              "partitions=12",
              "!transactional",
              "!copier",
              "!" + COMPACTED),
          tieredRestore(
              "relies on copies that were deleted after a backup", "local.retention.bytes=4000"),
          tieredRestore("does not save the records that a restore undid", "deleter"),
          tieredRestore("overwrites a manifest that it could not read", "local.retention.bytes=1"),
          single(
              "tiering serves the remote segments of a healing that a restore undid",
              "topology=pair nodes=1 seconds=20 faults=restore-cluster workloads=mixed,tiered",
              "east wan-cut",
              "east restore-cluster",
              "links/failover",
              "local.retention.bytes=1 "),
          failover("a former primary drops its tail"),
          failover("a failover aborts per partition", "transactional"),
          failover("a failover keeps outdated group offsets", "copier"),
          failover("a truncated tail returns from tiered storage", TIERED, "!" + COMPACTED),
          failover("healing keeps a log that was compacted in favor of its tail", COMPACTED),
          failover(
              "healing relies on the source's compacted transaction index",
              COMPACTED,
              SHORT_SEGMENTS,
              "transactional"),
          linked(
              "a tail continues after the records of another",
              "seconds=20",
              "east wan-cut",
              "east links/failover",
              "transactional",
              "!" + COMPACTED),
          linked("a mesh copies the offsets of a view", "topology=mesh"),
          drill("a transaction commits input from before a switch", "slow", "east links/"),
          drill(
              "a switch waits for the timeout of pending offsets",
              "slow",
              "links/reverse link=east-mesh",
              "!wan-"),
          drill(
              "a mesh drops a worker without consent",
              "copier",
              "link=east-mesh workers=shipping\n"),
          linked("a primary ignores its lease", "topology=lease", "wan-cut"),
          linked(
              "group offsets stay above a truncation",
              "seconds=16",
              "wan-cut",
              "regional-consumer"),
          linked(
              "a restored source is appended to the mirror",
              "seconds=16 faults=restore-cluster",
              "east wan-cut",
              NO_SWITCH,
              "!" + COMPACTED),
          linked(
              "an offline replica keeps its old copy",
              "nodes=3 seconds=20 faults=kill",
              TOMBSTONES_EXPIRE,
              SHORT_SEGMENTS,
              "deleter"),
          linked(
              "a replica that missed the healing keeps its compacted log",
              "nodes=3 seconds=16 faults=kill",
              COMPACTED,
              SHORT_SEGMENTS,
              "deleter",
              "east wan-cut",
              "east kill",
              "!" + TIERED),
          linked(
              "a new copy reuses compacted remote segments",
              "seconds=16 workloads=mixed,tiered",
              TOMBSTONES_EXPIRE,
              "deleter",
              "small-fetches"));

  private static RandomSearch single(String bug, String options, String... needs) {
    return new RandomSearch(
        bug,
        override("topology=single nodes=3 seconds=8 workloads=mixed", options),
        List.of(needs));
  }

  private static RandomSearch tieredRestore(String bug, String need) {
    return single(
        "tiering " + bug,
        "nodes=1 seconds=20 faults=restore-cluster workloads=mixed,tiered",
        COMPACTED,
        "file.delete.delay.ms",
        need);
  }

  private static RandomSearch linked(String bug, String options, String... needs) {
    return new RandomSearch(
        LinkMutants.PREFIX + bug,
        override("topology=pair nodes=1 seconds=10 faults=none workloads=mixed", options),
        List.of(needs));
  }

  private static RandomSearch drill(String bug, String... needs) {
    return linked(bug, "topology=mesh seconds=16 workloads=idempotent,transactions", needs);
  }

  private static RandomSearch failover(String bug, String... needs) {
    return linked(
        bug, "", Stream.concat(Stream.of("wan-cut"), Stream.of(needs)).toArray(String[]::new));
  }

  private static String override(String defaults, String options) {
    Options given = Options.parse(options);
    return Stream.of(defaults.split(" "))
        .filter(option -> !given.has(option.split("=")[0]))
        .collect(Collectors.joining(" ", "", " " + options))
        .strip();
  }

  Mutant mutant() {
    return Mutants.all().stream().filter(it -> it.name().equals(bug)).findFirst().orElseThrow();
  }

  /// In the order of their seeds.
  Stream<Program> programs() {
    var matrix = new ScenarioMatrix(options);
    return LongStream.rangeClosed(1, MAX_SEED)
        .mapToObj(seed -> Programs.of(seed, matrix.of(seed).toString()))
        .filter(program -> meetsNeeds(program.toString()));
  }

  private boolean meetsNeeds(String text) {
    return needs.stream()
        .allMatch(it -> it.startsWith("!") ? !text.contains(it.substring(1)) : text.contains(it));
  }

  @Override
  public String toString() {
    return bug;
  }
}
