package io.millrace.simulation.scenario;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/// What a run is made of, besides its seed. Has a form in text, so that a failing run is one line.
///
/// @param nodes 1, 3, or 5 and more brokers; the first five are controllers too
/// @param seconds virtual seconds of chaos; healing comes on top
/// @param faults kinds that may be drawn; those that the configuration never survives are left out
/// @param workloads the clients
/// @param without numbers of the faults that are left out
/// @param regions 1, or 3 with long links between them and `min.insync.racks=2`
public record Scenario(
    int nodes,
    Durability durability,
    int seconds,
    Set<FaultKind> faults,
    Set<Workload> workloads,
    Set<Integer> without,
    int regions,
    Topology topology) {

  /// Three nodes, everything that usually goes wrong, every kind of client but those who administer
  /// or write in transactions, who are asked for by name or with `all`, as long faults are: seeds
  /// that tests rely on were chosen without.
  public static final Scenario DEFAULT =
      new Scenario(
          3,
          Durability.FSYNC,
          30,
          FaultKind.usual(),
          EnumSet.range(Workload.IDEMPOTENT, Workload.CONSUMER_GROUP),
          Set.of(),
          1,
          Topology.SINGLE);

  /// The default duration with [Workload#BACKGROUND].
  public static final int BACKGROUND_SECONDS = 7_200;

  /// Of chaos, a virtual day: what a run remembers of every record grows with it. There are no more
  /// faults than seconds.
  private static final int MOST_SECONDS = 86_400;

  private static final int MAX_VOTERS = 5;
  private static final int MAX_NODES = 200;

  public Scenario {
    faults = Collections.unmodifiableSet(copy(FaultKind.class, faults));
    workloads = Collections.unmodifiableSet(copy(Workload.class, workloads));
    without = Collections.unmodifiableSet(new TreeSet<>(without));
  }

  private static <E extends Enum<E>> EnumSet<E> copy(Class<E> type, Set<E> set) {
    EnumSet<E> copy = EnumSet.noneOf(type);
    copy.addAll(set);
    return copy;
  }

  /// The nodes with the lowest ids form the quorum.
  public int voters() {
    return Math.min(MAX_VOTERS, nodes);
  }

  /// Replicas of every topic.
  public int replicas() {
    return Math.min(3, nodes);
  }

  public int minInSyncReplicas() {
    return replicas() > 1 ? 2 : 1;
  }

  /// Whether the nodes have an authorizer, and a listener where clients sign in.
  public boolean hasRights() {
    return workloads.contains(Workload.STRANGER);
  }

  /// Whether all shared topics of a generated program are tiered.
  public boolean isTiered() {
    return workloads.contains(Workload.TIERED);
  }

  /// Whether enough clients write and read for the run to have its least content.
  public boolean isBusy() {
    return workloads.containsAll(EnumSet.of(Workload.IDEMPOTENT, Workload.READER))
        || DEFAULT.workloads.stream().filter(kind -> !workloads.contains(kind)).count() <= 1;
  }

  /// Whether there are faults, but only of kinds that a run has one or two of.
  public boolean mayHaveFewFaults() {
    Set<FaultKind> possible = possibleFaults();
    return !possible.isEmpty() && possible.stream().noneMatch(FaultKind::isFrequent);
  }

  /// The kinds without those that this configuration never survives: a lone node has nobody who
  /// goes on without its disk.
  public Set<FaultKind> possibleFaults() {
    EnumSet<FaultKind> possible = copy(FaultKind.class, faults);

    if (separateWorkloads().stream().anyMatch(it -> it != Workload.BACKGROUND)) {
      // Those clients cannot continue with older epochs, and their records would rightly expire.
      possible.removeIf(it -> it.destroysCluster() || it == FaultKind.SUSPEND);
    }
    if (nodes == 1) {
      possible.removeIf(kind ->
          kind.isIncident()
              && !kind.destroysCluster()
              && kind != FaultKind.EMPTY_CLUSTER
              && kind != FaultKind.SUSPEND
              && kind != FaultKind.FULL_TRANSACTION_LOG
              && kind != FaultKind.CACHED_BLACKOUT);
      possible.remove(FaultKind.CORRUPT_JOURNAL);
      possible.remove(FaultKind.ABSENT_DIRECTORY);
      possible.remove(FaultKind.DISK_ERROR);
      possible.remove(FaultKind.DISK_FULL);
      possible.remove(FaultKind.DISK_LOSS);
      possible.remove(FaultKind.VOTER);
      possible.remove(FaultKind.BIT_FLIP);
      possible.remove(FaultKind.CUT_PAIR);
      possible.remove(FaultKind.DEAD_DIRECTORY);
      possible.remove(FaultKind.READ_ERROR);
      possible.remove(FaultKind.INDEX_FLIP);
      possible.remove(FaultKind.SLOW_LINK);
    }
    if (nodes < MAX_VOTERS || spansRegions()) {
      // A lost replica may have no legal target.
      possible.removeIf(FaultKind::enablesRepairs);
    }
    if (nodes > voters()) {
      // These faults assume that their node is a voter.
      possible.remove(FaultKind.VOTER);
      possible.remove(FaultKind.DISK_LOSS);
    }
    if (!isTiered() && !workloads.contains(Workload.MIXED)) {
      possible.remove(FaultKind.LOST_CATALOG);
    }
    return Collections.unmodifiableSet(possible);
  }

  /// The workloads that a generated program does not express as shared topics, clients and steps.
  public Set<Workload> separateWorkloads() {
    Set<Workload> separate = copy(Workload.class, workloads);
    if (hasSharedTopics()) {
      separate.removeAll(List.of(Workload.TIERED, Workload.MIXED, Workload.OPERATOR));
    }
    return separate;
  }

  /// Whether the balancer replaces lost replicas.
  public boolean repairs() {
    return possibleFaults().stream().anyMatch(FaultKind::enablesRepairs);
  }

  /// From eight nodes on, a cluster with repairs has four racks: one of them is less than a third,
  /// and the others can hold three replicas. Empty for no rack.
  public String rackOf(int broker) {
    return nodes >= 8 && repairs() ? "rack-" + broker % 4 : "";
  }

  public boolean spansRegions() {
    return regions > 1 && nodes > 1;
  }

  public int minInSyncRacks() {
    return spansRegions() ? 2 : 1;
  }

  /// Brokers are assigned to the regions in turn.
  public String regionOf(int broker) {
    return "region-" + (broker - 1) % regions;
  }

  public Scenario withRegions(int count) {
    return new Scenario(nodes, durability, seconds, faults, workloads, without, count, topology);
  }

  public int clusters() {
    return topology.clusters().size();
  }

  /// Whether a generated program has topics that clients, links and the operator share.
  public boolean hasSharedTopics() {
    return clusters() > 1
        || isTiered()
        || workloads.contains(Workload.MIXED)
        || workloads.contains(Workload.OPERATOR)
        || hasDefaultTimers();
  }

  public boolean hasDefaultTimers() {
    return workloads.contains(Workload.BACKGROUND);
  }

  public Scenario withTopology(Topology other) {
    return new Scenario(nodes, durability, seconds, faults, workloads, without, regions, other);
  }

  public Scenario withNodes(int count) {
    return new Scenario(count, durability, seconds, faults, workloads, without, regions, topology);
  }

  public Scenario withDurability(Durability other) {
    return new Scenario(nodes, other, seconds, faults, workloads, without, regions, topology);
  }

  public Scenario withSeconds(int other) {
    return new Scenario(nodes, durability, other, faults, workloads, without, regions, topology);
  }

  public Scenario withFaults(Set<FaultKind> kinds) {
    return new Scenario(nodes, durability, seconds, kinds, workloads, without, regions, topology);
  }

  public Scenario withWorkloads(Set<Workload> kinds) {
    return new Scenario(nodes, durability, seconds, faults, kinds, without, regions, topology);
  }

  public Scenario withoutFaults(Set<Integer> numbers) {
    return new Scenario(nodes, durability, seconds, faults, workloads, numbers, regions, topology);
  }

  /// As [#parse] takes it.
  @Override
  public String toString() {
    String text =
        String.format(
            Locale.ROOT,
            "nodes=%d durability=%s seconds=%d faults=%s workloads=%s",
            nodes,
            Words.of(durability),
            seconds,
            faults.equals(FaultKind.general())
                ? "all"
                : faults.equals(FaultKind.usual()) ? "usual" : Words.list(faults),
            workloads.equals(Workload.general()) ? "all" : Words.list(workloads));
    text += regions > 1 ? " regions=" + regions : "";
    text += clusters() > 1 ? " clusters=" + clusters() : "";
    text += topology.compareTo(Topology.LEASE) > 0 ? " topology=" + Words.of(topology) : "";
    return without.isEmpty() ? text : text + " without=" + Words.list(without);
  }

  /// Reads `key=value` words, separated by blanks, over the default.
  ///
  /// @throws IllegalArgumentException with a message for people
  public static Scenario parse(String text) {
    Scenario scenario = DEFAULT;
    for (String word : text.isBlank() ? new String[0] : text.trim().split("\\s+", -1)) {
      int split = word.indexOf('=');
      if (split < 0) {
        throw new IllegalArgumentException("'" + word + "' is not key=value");
      }
      scenario = scenario.with(word.substring(0, split), word.substring(split + 1));
    }
    if (scenario.clusters() > 1 && !text.contains("workloads=")) {
      scenario = scenario.withWorkloads(Set.of(Workload.MIXED));
    }
    if (scenario.hasDefaultTimers() && !text.contains("seconds=")) {
      scenario = scenario.withSeconds(BACKGROUND_SECONDS);
    }
    if (scenario.hasDefaultTimers()
        && scenario.workloads.stream().anyMatch(kind -> kind.compareTo(Workload.MIXED) < 0)) {
      throw new IllegalArgumentException(
          "workloads: 'background' combines only with 'mixed' and 'operator'; the others need short timers");
    }
    return scenario;
  }

  private Scenario with(String key, String value) {
    return switch (key) {
      case "nodes" ->
          switch (value) {
            case "1", "3" -> withNodes(Integer.parseInt(value));
            default ->
                withNodes(Words.number("nodes (unless 1 or 3)", value, MAX_VOTERS, MAX_NODES));
          };
      case "regions" ->
          switch (value) {
            case "1", "3" -> withRegions(Integer.parseInt(value));
            default ->
                throw new IllegalArgumentException("regions: '" + value + "' is neither 1 nor 3");
          };
      case "clusters" ->
          withTopology(
              List.of(Topology.SINGLE, Topology.PAIR, Topology.LEASE)
                  .get(Words.number(key, value, 1, 3) - 1));
      case "topology" -> withTopology(Words.one(Topology.class, value));
      case "durability" -> withDurability(Words.one(Durability.class, value));
      case "seconds" -> withSeconds(Words.number(key, value, 1, MOST_SECONDS));
      case "faults" ->
          withFaults(
              switch (value) {
                case "usual" -> FaultKind.usual();
                case "all" -> FaultKind.general();
                default -> Words.some(FaultKind.class, value);
              });
      case "workloads" ->
          withWorkloads(
              value.equals("all") ? Workload.general() : Words.some(Workload.class, value));
      case "without" -> {
        Set<Integer> numbers = new TreeSet<>();
        for (String item : value.split(",", -1)) {
          numbers.add(Words.number(key, item, 0, MOST_SECONDS));
        }
        yield withoutFaults(numbers);
      }
      default -> throw new IllegalArgumentException("'" + key + "' is not known of a scenario");
    };
  }
}
