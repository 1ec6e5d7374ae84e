package io.millrace.simulation.explore;

import io.millrace.simulation.generator.ShortPrograms;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.scenario.Durability;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Workload;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// Draws the scenario of each explored seed. Options that the caller has given are kept.
///
/// Most seeds run a small program with shared topics. The others run a random subset of the
/// workloads that have their own topics, because one workload can hide the bugs of another (*swarm
/// testing*).
public final class ScenarioMatrix {
  private static final int SEEDS_PER_BACKGROUND_RUN = 100;
  private static final int SEEDS_PER_WORKLOAD_RUN = 4;
  private static final int SEEDS_PER_STORM_RUN = 3;
  private static final int SEEDS_PER_REPAIR_RUN = 8;
  private static final int SEEDS_PER_CACHED_RUN = 4;
  private static final int SEEDS_PER_LONG_RUN = 4;

  /// Makes that choice independent of the scenario.
  private static final long SALT = 17;

  /// These stop brokers, disks and the active controller, some for longer than a repair's
  /// countdown.
  private static final List<FaultKind> BESIDE_REPAIRS =
      List.of(
          FaultKind.RESTART,
          FaultKind.POWER,
          FaultKind.PAUSE,
          FaultKind.CUT,
          FaultKind.UPGRADE,
          FaultKind.DEAD_DIRECTORY,
          FaultKind.LAST_COPY);

  /// By the number of clusters.
  private static final List<Integer> REPLICATED_OF_EIGHT = List.of(7, 2, 1);

  /// Every scenario without shared topics.
  public static final ScenarioMatrix WHOLE = new ScenarioMatrix("clusters=1");

  private final ShortPrograms shortPrograms = new ShortPrograms(ScenarioMatrix::isShort);
  private final String options;
  private final Scenario base;
  private final boolean nodesVary;
  private final boolean durabilityVaries;
  private final boolean faultsVary;
  private final boolean workloadsVary;
  private final boolean topologyVaries;
  private final boolean secondsVary;

  /// @param options as [Scenario#parse] takes them
  public ScenarioMatrix(String options) {
    this.options = options;
    Options given = Options.parse(options);
    base = Scenario.parse(options);
    nodesVary = !given.has("nodes") && !given.has("regions");
    durabilityVaries = !given.has("durability");
    faultsVary = !given.has("faults");
    workloadsVary = !given.has("workloads");
    topologyVaries = !given.has("clusters") && !given.has("topology");
    secondsVary = !given.has("seconds");
  }

  /// The scenario or the program of a seed. Without options, three seeds in four get a short
  /// program, which is about half of the time.
  public String source(long seed) {
    return options.isBlank() && isShort(seed)
        ? shortPrograms.of(seed).toString()
        : of(seed).toString();
  }

  private static boolean isShort(long seed) {
    return Math.floorMod(spread(seed ^ SALT), SEEDS_PER_LONG_RUN) > 0;
  }

  /// The command that explores only this seed.
  public String command(long seed) {
    return ("millrace sim --first "
            + seed
            + " --seeds 1 "
            + options.replaceAll("(\\S+?)=", "--$1 "))
        .strip();
  }

  public Scenario of(long seed) {

    // All are drawn whether they count or not: what the caller chooses changes nothing else.
    SplittableRandom random = new SplittableRandom(spread(seed));
    int nodes =
        switch (random.nextInt(8)) {
          case 0 -> 1;
          case 1 -> 5;
          default -> 3;
        };
    Durability durability =
        random.nextInt(SEEDS_PER_CACHED_RUN) == 0 ? Durability.PAGE_CACHE : Durability.FSYNC;
    int faults = random.nextInt(4);
    FaultKind alone = FaultKind.values()[random.nextInt(FaultKind.general().size())];
    EnumSet<Workload> working = workloads(random);
    if (faultsVary && faults == 0 && alone == FaultKind.LOST_CATALOG) {
      working.add(Workload.TIERED);
    }
    boolean spansRegions = random.nextInt(4) == 0 && nodes > 1;

    if (base.hasSharedTopics()) {
      return withSharedTopics(durabilityVaries ? base.withDurability(durability) : base, random);
    }
    if (topologyVaries
        && workloadsVary
        && nodesVary
        && random.nextInt(SEEDS_PER_WORKLOAD_RUN) > 0) {
      Scenario mixed =
          base.equals(Scenario.DEFAULT) && random.nextInt(SEEDS_PER_BACKGROUND_RUN) == 0
              ? Scenario.parse("workloads=background,mixed")
              : base.withWorkloads(EnumSet.of(Workload.MIXED, Workload.OPERATOR));
      return maybeWithStorms(
          withSharedTopics(durabilityVaries ? mixed.withDurability(durability) : mixed, random),
          random);
    }
    Scenario scenario = nodesVary ? base.withNodes(nodes) : base;
    scenario = nodesVary && spansRegions ? scenario.withRegions(3) : scenario;
    scenario = durabilityVaries ? scenario.withDurability(durability) : scenario;
    scenario = workloadsVary ? scenario.withWorkloads(working) : scenario;
    if (faultsVary && faults == 0) {
      Scenario narrow = scenario.withFaults(EnumSet.of(alone));
      scenario = narrow.possibleFaults().isEmpty() ? scenario : narrow;
    } else if (faultsVary && faults == 1) {
      scenario = scenario.withFaults(FaultKind.general());
    } else if (faultsVary && workloadsVary && faults == 3 && scenario.nodes() > 1) {
      scenario = scenario.withFaults(incidents(random));
    }
    if (nodesVary && faultsVary && workloadsVary && random.nextInt(SEEDS_PER_REPAIR_RUN) == 0) {
      scenario = withRepairs(scenario, random);
    }
    return scenario.mayHaveFewFaults() ? withKills(scenario) : scenario;
  }

  /// Eight nodes have racks. Half of these runs add a tiered topic.
  private static Scenario withRepairs(Scenario scenario, SplittableRandom random) {
    Set<FaultKind> kinds = EnumSet.of(FaultKind.LOST_BROKER, FaultKind.KILL);
    BESIDE_REPAIRS.stream().filter(_ -> random.nextBoolean()).forEach(kinds::add);
    Set<Workload> workloads = EnumSet.copyOf(scenario.workloads());
    if (random.nextBoolean()) {
      workloads.add(Workload.TIERED);
    }
    return scenario
        .withNodes(random.nextInt(4) == 0 ? 8 : 5)
        .withRegions(1)
        .withFaults(kinds)
        .withWorkloads(workloads);
  }

  /// Only single clusters get storms, since those runs are the cheapest, and never in place of a
  /// fault.
  private static Scenario maybeWithStorms(Scenario scenario, SplittableRandom random) {
    Scenario storms =
        scenario.withWorkloads(EnumSet.of(Workload.STORMS, Workload.MIXED, Workload.OPERATOR));
    boolean fits =
        scenario.clusters() == 1
            && !scenario.hasDefaultTimers()
            && storms.possibleFaults().equals(scenario.possibleFaults());
    return fits && random.nextInt(SEEDS_PER_STORM_RUN) == 0 ? storms : scenario;
  }

  /// Most of these runs are small. Their generator selects the features.
  private Scenario withSharedTopics(Scenario chosen, SplittableRandom random) {
    List<Topology> topologies = List.of(Topology.values());
    Topology topology =
        pick(List.of(Topology.SINGLE, Topology.PAIR, pick(topologies, random)), random);
    Scenario scenario =
        topologyVaries && !chosen.hasDefaultTimers() ? chosen.withTopology(topology) : chosen;
    boolean replicated =
        scenario.hasDefaultTimers()
            ? random.nextInt(4) == 0
            : random.nextInt(8) < REPLICATED_OF_EIGHT.get(scenario.clusters() - 1);
    int seconds = pick(List.of(8, 8, 10, 10, 12, 16, 24), random);
    scenario =
        secondsVary && !scenario.hasDefaultTimers() ? scenario.withSeconds(seconds) : scenario;
    int regions = random.nextInt(6) == 0 && replicated ? 3 : 1;
    scenario = nodesVary ? scenario.withNodes(replicated ? 3 : 1).withRegions(regions) : scenario;
    return faultsVary && !scenario.hasDefaultTimers()
        ? scenario.withFaults(
            mixedFaults(scenario, new SplittableRandom(spread(random.nextLong()))))
        : scenario;
  }

  /// A few ordinary faults, and up to two incidents. Single nodes survive only incidents of the
  /// whole cluster, after which the model can check less, so they get few.
  private static Set<FaultKind> mixedFaults(Scenario scenario, SplittableRandom random) {
    Set<FaultKind> possible = scenario.withFaults(EnumSet.allOf(FaultKind.class)).possibleFaults();
    List<FaultKind> incidents = possible.stream().filter(FaultKind::isIncident).toList();
    List<FaultKind> ordinary = possible.stream().filter(it -> !it.isIncident()).toList();
    int count = scenario.nodes() > 1 ? random.nextInt(3) : random.nextInt(8) == 0 ? 1 : 0;
    Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    random
        .ints(random.nextInt(2, 7), 0, ordinary.size())
        .mapToObj(ordinary::get)
        .forEach(kinds::add);
    random.ints(count, 0, incidents.size()).mapToObj(incidents::get).forEach(kinds::add);
    return kinds;
  }

  /// An incident needs a whole cluster, which many other faults would seldom leave.
  private static EnumSet<FaultKind> incidents(SplittableRandom random) {
    EnumSet<FaultKind> kinds = EnumSet.of(FaultKind.KILL, FaultKind.CUT, FaultKind.RESET);
    List<FaultKind> incidents = FaultKind.exploredIncidents();
    random.ints(3, 0, incidents.size()).mapToObj(incidents::get).forEach(kinds::add);
    return kinds;
  }

  private static EnumSet<Workload> workloads(SplittableRandom random) {
    EnumSet<Workload> working = Workload.general();
    int share = random.nextInt(4);
    Workload missing = Workload.values()[random.nextInt(working.size())];
    boolean[] left = new boolean[working.size()];
    for (int i = 0; i < left.length; i++) {
      left[i] = random.nextBoolean();
    }
    if (share == 0) {
      working.remove(missing);
    } else if (share > 1) {
      working.removeIf(kind -> left[kind.ordinal()]);
      working.add(Workload.IDEMPOTENT);
      working.add(Workload.READER);
    }
    return working;
  }

  /// For a run to count.
  private static Scenario withKills(Scenario scenario) {
    EnumSet<FaultKind> more = EnumSet.of(FaultKind.KILL);
    more.addAll(scenario.faults());
    return scenario.withFaults(more);
  }

  /// Neighbouring seeds would give generators whose first draws go together.
  private static long spread(long seed) {
    long z = (seed ^ (seed >>> 33)) * 0xff51afd7ed558ccdL;
    z = (z ^ (z >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return z ^ (z >>> 33);
  }

  private static <T> T pick(List<T> choices, SplittableRandom random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
