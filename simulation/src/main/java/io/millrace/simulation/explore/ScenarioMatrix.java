package io.millrace.simulation.explore;

import io.millrace.simulation.scenario.Durability;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Workload;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/// Which scenario a seed is explored with: a function of the seed, so that the seed says it all.
/// Whatever the caller has chosen is kept. Drawn rather than taken in turns: the remainders of a
/// seed by 2, 4 and 8 go together, so that lone nodes never met the one durability, nor a lone kind
/// of fault the other.
///
/// @param base what holds for all
/// @param nodesVary whether one seed in eight has 1 node, another 5, and the others 3; and one
///   cluster in four spans three regions
/// @param durabilityVaries whether half of the seeds have the one durability
/// @param faultsVary whether one seed in four has one kind of fault only, and another the long
///   ones, too. If the workloads vary, a third has incidents
/// @param workloadsVary whether all kinds of clients work in one seed of four only. In another one
///   is missing, and so is tiered storage; in the two others half of them are, but there are
///   producers and readers always: what one kind does hides the bugs of another (*swarm testing*),
///   and takes time
/// @param topologyVaries whether the seed selects the links of a run with shared topics. If nodes
///   and workloads vary too, half of the seeds are such runs
public record ScenarioMatrix(
    Scenario base,
    boolean nodesVary,
    boolean durabilityVaries,
    boolean faultsVary,
    boolean workloadsVary,
    boolean topologyVaries) {

  private static final int SEEDS_PER_BACKGROUND_RUN = 50;

  public ScenarioMatrix(
      Scenario base,
      boolean nodesVary,
      boolean durabilityVaries,
      boolean faultsVary,
      boolean workloadsVary) {
    this(base, nodesVary, durabilityVaries, faultsVary, workloadsVary, false);
  }

  /// Every scenario without shared topics.
  public static final ScenarioMatrix WHOLE =
      new ScenarioMatrix(Scenario.DEFAULT, true, true, true, true);

  public Scenario of(long seed) {
    // All are drawn whether they count or not: what the caller chooses changes nothing else.
    SplittableRandom random = new SplittableRandom(spread(seed));
    int nodes =
        switch (random.nextInt(8)) {
          case 0 -> 1;
          case 1 -> 5;
          default -> 3;
        };
    Durability durability = random.nextBoolean() ? Durability.FSYNC : Durability.PAGE_CACHE;
    int faults = random.nextInt(4);
    FaultKind alone = FaultKind.values()[random.nextInt(FaultKind.general().size())];
    EnumSet<Workload> working = workloads(random);
    boolean spansRegions = random.nextInt(4) == 0 && nodes > 1;

    if (base.hasSharedTopics()) {
      return withSharedTopics(
          durabilityVaries && random.nextBoolean() ? base.withDurability(durability) : base,
          random);
    }
    if (topologyVaries && workloadsVary && nodesVary && random.nextBoolean()) {
      Scenario mixed =
          base.equals(Scenario.DEFAULT) && random.nextInt(SEEDS_PER_BACKGROUND_RUN) == 0
              ? Scenario.parse("workloads=background,mixed")
              : base.withWorkloads(EnumSet.of(Workload.MIXED, Workload.OPERATOR));
      return withSharedTopics(durabilityVaries ? mixed.withDurability(durability) : mixed, random);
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
    return scenario.mayHaveFewFaults() ? withKills(scenario) : scenario;
  }

  /// Most of these runs are small. Their generator selects the features.
  private Scenario withSharedTopics(Scenario chosen, SplittableRandom random) {
    List<Topology> topologies =
        List.of(
            Topology.SINGLE,
            Topology.PAIR,
            Topology.PAIR,
            Topology.PAIR,
            Topology.LEASE,
            Topology.CHAIN,
            Topology.MIRRORS);
    Topology topology = topologies.get(random.nextInt(topologies.size()));
    Scenario scenario =
        topologyVaries && !chosen.hasDefaultTimers() ? chosen.withTopology(topology) : chosen;
    boolean replicated =
        random.nextInt(scenario.hasDefaultTimers() ? 4 : scenario.clusters() * scenario.clusters())
            == 0;
    int regions = random.nextInt(4) == 0 && replicated ? 3 : 1;
    scenario = nodesVary ? scenario.withNodes(replicated ? 3 : 1).withRegions(regions) : scenario;
    return faultsVary && random.nextBoolean() && !scenario.hasDefaultTimers()
        ? scenario.withFaults(FaultKind.general())
        : scenario;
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
      working.remove(Workload.TIERED);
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
}
