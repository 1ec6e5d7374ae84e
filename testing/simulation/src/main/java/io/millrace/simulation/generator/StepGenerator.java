package io.millrace.simulation.generator;

import static io.millrace.simulation.program.Step.MS;

import io.millrace.admin.link.LinkOperations;
import io.millrace.simulation.link.WanFault;
import io.millrace.simulation.operator.Command;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultSchedule;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import io.millrace.simulation.scenario.Workload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Draws the steps of a program with shared topics: switches or a pause as in the runbooks, random
/// commands, and faults. Commands and faults often come just after another step.
final class StepGenerator {
  private static final List<Integer> SWITCH_INTERVALS_MS = List.of(6_000, 9_000);

  private static final int MIN_DURATION_FOR_PAUSE_MS = 16_000;

  /// A run with the default timers has the steps of this many seconds, spread over its first half.
  private static final int BACKGROUND_SECONDS = 30;

  private static final List<FaultKind> OUTAGES =
      List.of(FaultKind.KILL, FaultKind.POWER, FaultKind.RESTART, FaultKind.CUT);

  private final Program program;
  private final Scenario scenario;
  private final Topology topology;
  private final int durationMs;
  private final long stretch;
  private final List<Step> steps = new ArrayList<>();

  /// @param scenario as requested, with all its workloads
  StepGenerator(Program program, Scenario scenario) {
    this.program = program;
    this.scenario = scenario;
    this.topology = scenario.topology();
    this.stretch =
        scenario.hasDefaultTimers() ? Math.max(1, scenario.seconds() / 2 / BACKGROUND_SECONDS) : 1;
    this.durationMs = 1_000 * (stretch > 1 ? BACKGROUND_SECONDS : scenario.seconds());
  }

  List<Step> generate() {
    if (topology != Topology.SINGLE) {
      var random = new Choices(program.seed(), scenario, "pause");
      if (durationMs >= MIN_DURATION_FOR_PAUSE_MS && random.oneIn(4)) {
        addPause(random);
      } else if (topology == Topology.MESH
          && durationMs >= MIN_DURATION_FOR_PAUSE_MS
          && random.oneIn(5)) {
        addCompetingFailovers(random);
      } else {
        addSwitches(topology.links().getFirst());
      }
    }
    if (topology.isActiveActive()) {
      addRegionalSteps();
    }
    if (scenario.workloads().contains(Workload.OPERATOR)) {
      addCommands();
    }
    if (scenario.workloads().contains(Workload.DELETE_RECORDS)) {
      addCommand(Command.named("delete-records"));
    }
    addFaults();
    if (topology == Topology.MESH) {
      addGrowth();
    }
    return steps.stream()
        .map(it ->
            new Step(it.id(), it.atNanos() * stretch, it.cluster(), it.action(), it.options()))
        .toList();
  }

  List<Step> added() {
    return steps;
  }

  void add(int atMs, String cluster, String action, String options) {
    steps.add(
        new Step(
            steps.size(),
            Math.clamp(atMs, 0, durationMs - 1) * MS,
            cluster,
            action,
            Options.parse(options)));
  }

  private Choices nextStream() {
    return new Choices(program.seed(), scenario, "step " + steps.size());
  }

  /// The source compacts, deletes and offloads records that the mirror has not yet copied.
  private void addPause(Choices random) {
    Topology.Edge link = random.of(topology.links());
    int atMs = random.between(durationMs / 8, durationMs / 2);
    int forMs = random.between(durationMs / 4, durationMs / 2);
    add(atMs, link.mirror(), "links/pause", "link=" + link.name());
    add(atMs + forMs, link.mirror(), "links/resume", "link=" + link.name());
  }

  /// The topics of other origins switch too, and a view starts late or pauses in one cluster.
  private void addRegionalSteps() {
    var random = new Choices(program.seed(), scenario, "regions");
    for (String origin : topology.origins()) {
      if (!origin.equals(Topology.ORIGIN) && random.oneIn(3)) {
        addSwitches(random.of(topology.links(origin)));
      }
    }
    var view = new Program.Client(ClientKind.REGIONAL_CONSUMER, program.topicNames().getFirst());
    add(
        random.oneIn(2) ? 0 : time(random),
        random.of(topology.clusters()),
        Step.STOP_CLIENT,
        "for=" + random.between(2, 8) + " group=" + view.name());
    addWorkerSteps();
  }

  /// A region fails over while it is cut off, and so with fewer records than the third region,
  /// which then overrules it.
  private void addCompetingFailovers(Choices random) {
    String link = "link=" + topology.links().getFirst().name();
    int cutMs = random.between(1_000, 3_000);
    add(cutMs, "west", Words.of(WanFault.WAN_CUT), "for=6");
    add(cutMs + random.between(0, 500), "west", "links/failover", link);
    add(cutMs + random.between(500, 3_000), "north", "links/failover", link);
    add(cutMs + random.between(9_000, 11_000), "north", "links/failover", link);
  }

  private void addGrowth() {
    var random = new Choices(program.seed(), scenario, "growth");
    if (random.oneIn(4)) {
      add(0, Topology.ORIGIN, Step.ADD_TOPICS, "");
    }
    if (random.oneIn(4)) {
      add(0, "north", Step.ADD_REGION, "");
    }
  }

  /// A worker is down during a switch, and the operator of a mesh changes the list of workers.
  private void addWorkerSteps() {
    var random = new Choices(program.seed(), scenario, "workers");
    List<Step> switches = steps.stream().filter(it -> it.options().has("link")).toList();
    if (switches.isEmpty()) {
      return;
    }
    if (random.oneIn(3)) {
      Step change = random.of(switches);
      add(
          (int) (change.atNanos() / MS) - 500,
          change.cluster(),
          Step.STOP_CLIENT,
          "for=" + random.between(2, 6) + " group=" + resolve("GROUP", random));
    }
    if (topology == Topology.MESH && random.oneIn(2)) {
      Step change = random.of(switches);
      add(
          (int) (change.atNanos() / MS) - random.between(200, 2_000),
          change.cluster(),
          LinkOperations.CREATE.name(),
          change.options() + " workers=" + random.of(List.of("shipping", "shipping,*")));
    }
  }

  private void addSwitches(Topology.Edge link) {
    String primary = link.source();
    String mirror = link.mirror();
    String plannedSwitch = topology == Topology.PREFIXED ? "links/promote" : "links/reverse";
    int intervalMs = new Choices(program.seed(), scenario, "switches").of(SWITCH_INTERVALS_MS);
    boolean hasOtherSteps =
        scenario.workloads().contains(Workload.OPERATOR) || !scenario.possibleFaults().isEmpty();
    for (int fromMs = 0; fromMs == 0 || fromMs + 4_500 < durationMs; fromMs += intervalMs) {
      Choices random = nextStream();
      if (random.oneIn(5) && hasOtherSteps) {
        return;
      }
      int atMs = fromMs + random.between(2_000, 4_500);
      boolean planned = random.oneIn(3);
      if (!planned && !random.oneIn(5)) {
        WanFault cut = random.oneIn(4) ? WanFault.WAN_CUT_ONE_WAY : WanFault.WAN_CUT;
        add(
            atMs - random.between(600, 1_200),
            primary,
            Words.of(cut),
            "for="
                + ((intervalMs / 1_000 - random.between(2, 4))
                    + (topology == Topology.LEASE ? 3 : 0)));
      }
      add(atMs, mirror, planned ? plannedSwitch : "links/failover", "link=" + link.name());
      if (topology == Topology.PREFIXED) {
        return;
      }
      primary = mirror;
      mirror =
          topology == Topology.MESH
              ? random.of(
                  topology.clusters().stream().filter(Predicate.not(primary::equals)).toList())
              : link.peerOf(primary);
    }
  }

  private void addCommands() {
    var random = new Choices(program.seed(), scenario, "commands");
    List<Command> weighted =
        Command.ALL.stream()
            .filter(it -> topology != Topology.SINGLE || !it.parameters().has("link"))
            .flatMap(it -> Collections.nCopies(it.weight(), it).stream())
            .toList();
    for (int count = random.between(2, 2 + durationMs / 2_000); count > 0; count--) {
      addCommand(random.of(weighted));
    }
  }

  private void addCommand(Command command) {
    Choices random = nextStream();
    int atMs = time(random);
    String cluster = random.of(random.oneIn(10) ? topology.clusters() : topology.dataClusters());
    String arguments = arguments(command, random);
    add(atMs, cluster, command.name(), arguments);
    if (command.parameters().has("group") && !random.oneIn(4)) {
      // Most changes of a group need its members to have left.
      add(
          atMs - 4_000,
          random.of(topology.dataClusters()),
          Step.STOP_CLIENT,
          "for=" + random.between(5, 9) + " group=" + Options.parse(arguments).text("group"));
    }
    if (random.oneIn(4)) {
      add(
          atMs + random.of(List.of(0, 20, 1_500)),
          random.of(topology.dataClusters()),
          command.name(),
          arguments);
    }
    // An operator often tries to undo a deletion.
    if (command.name().equals("links/delete") && random.oneIn(2)) {
      add(atMs + random.between(100, 3_000), cluster, "links/create", arguments);
    } else if (command.name().equals("delete-topics") && random.oneIn(2)) {
      add(atMs + random.between(100, 3_000), cluster, "create-topics", arguments + " partitions=4");
    }
  }

  private int time(Choices random) {
    return steps.isEmpty() || random.oneIn(2)
        ? random.between(0, durationMs)
        : (int) (random.of(steps).atNanos() / MS)
            + random.between(0, random.of(List.of(60, 600, 3_000)));
  }

  String arguments(Command command, Choices random) {
    return command.parameters().values().entrySet().stream()
        .map(it ->
            it.getKey() + "=" + resolve(random.of(List.of(it.getValue().split("\\|"))), random))
        .collect(Collectors.joining(" "));
  }

  private String resolve(String choice, Choices random) {
    return switch (choice) {
      case "LINK" -> random.of(topology.links()).name();
      case "GROUP", "SHARE_GROUP" -> {
        List<String> groups =
            program.clients().stream()
                .filter(it ->
                    it.kind().hasGroup()
                        && (it.kind() == ClientKind.SHARE_CONSUMER) == choice.equals("SHARE_GROUP"))
                .map(Program.Client::name)
                .toList();
        yield groups.isEmpty() ? "idle" : random.of(groups);
      }
      default -> choice.replace("TOPIC", random.of(program.topicNames()));
    };
  }

  private void addFaults() {
    List<FaultKind> kinds = new ArrayList<>(scenario.possibleFaults());
    if (program.topics().stream().noneMatch(Program.SharedTopic::isTiered)) {
      kinds.remove(FaultKind.LOST_CATALOG);
    } else if (NestedFaults.outdateCatalog(kinds)) {
      var random = new Choices(program.seed(), scenario, "nested faults");
      if (!random.oneIn(3)) {
        new NestedFaults(this, random, random.of(topology.dataClusters()), scenario.nodes())
            .generate(kinds, durationMs);
        return;
      }
    }
    List<String> candidates = new ArrayList<>(topology.clusters());
    maybeAddLongOutage().ifPresent(candidates::remove);
    var random = new Choices(program.seed(), scenario, "faults");
    // Faults that are spread over all nodes often stop the cluster, and then no replica misses
    // anything. So many programs confine them to one cluster, or to one node of each.
    List<String> clusters = random.allOrOne(candidates);
    List<Integer> nodes =
        random.allOrOne(IntStream.rangeClosed(1, scenario.nodes()).boxed().toList());
    List<FaultKind> unused = new ArrayList<>();
    for (int count = random.between(2, 3 + durationMs / 2_500);
        count > 0 && !kinds.isEmpty();
        count--) {
      if (unused.isEmpty()) {
        unused.addAll(kinds);
      }
      FaultKind kind = unused.remove(random.between(0, unused.size() - 1));
      addFault(kind, clusters, nodes);
      if (kind.destroysCluster() && !random.oneIn(3)) {
        // A second restore often undoes the damage of the first.
        kinds.remove(kind);
      }
    }
  }

  /// A node fails near the end of its cluster's isolation, and misses all later steps.
  ///
  /// @return that cluster, which needs its other nodes to execute those steps
  private Optional<String> maybeAddLongOutage() {
    var random = new Choices(program.seed(), scenario, "long outage");
    List<Step> isolations = steps.stream().filter(WanFault::isOne).toList();
    List<FaultKind> kinds = OUTAGES.stream().filter(scenario.possibleFaults()::contains).toList();
    if (scenario.nodes() == 1 || isolations.isEmpty() || kinds.isEmpty() || !random.oneIn(3)) {
      return Optional.empty();
    }
    Step isolation = isolations.getFirst();
    int endMs = (int) ((isolation.atNanos() + isolation.options().nanos("for")) / MS);
    int atMs = endMs - random.between(0, 1_000);
    int node = random.between(1, scenario.nodes());
    add(
        atMs,
        isolation.cluster(),
        Words.of(random.of(kinds)),
        faultOptions(Math.max(1_000, durationMs - atMs), node, random));
    return Optional.of(isolation.cluster());
  }

  private void addFault(FaultKind kind, List<String> clusters, List<Integer> targets) {
    Choices random = nextStream();
    int nodes = scenario.nodes();
    String cluster = isGlobal(kind) ? Topology.ORIGIN : random.of(clusters);
    OptionalInt isolatedMs = lateInIsolation(cluster, random);
    // An incident may have to wait until the cluster has recovered from other faults.
    int atMs = kind.isIncident() ? time(random) * 2 / 3 : isolatedMs.orElseGet(() -> time(random));
    int forMs = random.between(100, random.of(List.of(1_000, 3_000, 6_000)));
    int outage =
        new Choices(program.seed(), scenario, "outage " + steps.size()).between(0, 999_999);
    if (FaultSchedule.isMediumOutage(kind, nodes, outage)) {
      forMs = FaultSchedule.mediumOutageMs(outage);
    }
    if (kind.isIncident()) {
      // The state must have time to change, for example after a backup.
      forMs += 1_000;
    } else if (nodes > 1
        && OUTAGES.contains(kind)
        && (isolatedMs.isPresent() ? !random.oneIn(3) : random.oneIn(3))) {
      // The node misses all later steps.
      forMs = Math.max(forMs, durationMs - atMs);
    }
    String wan = "wan-" + Words.of(kind);
    if (topology != Topology.SINGLE && Words.all(WanFault.class).contains(wan) && random.oneIn(2)) {
      add(atMs, cluster, wan, lasting(forMs));
      return;
    }
    int node = kind.isIncident() ? random.between(1, nodes) : random.of(targets);
    add(atMs, cluster, Words.of(kind), faultOptions(forMs, node, random));
    if (topology != Topology.SINGLE && kind.isIncident() && random.oneIn(2)) {
      // The cluster recovers and serves its clients before the other clusters can reach it.
      add(
          atMs + forMs + random.between(0, 2_000),
          cluster,
          Words.of(WanFault.WAN_CUT),
          lasting(durationMs));
    }
  }

  /// Half of the faults of a cluster that gets isolated begin late in that period, when its logs
  /// have diverged.
  private OptionalInt lateInIsolation(String cluster, Choices random) {
    List<Step> isolations =
        steps.stream().filter(it -> WanFault.isOne(it) && it.cluster().equals(cluster)).toList();
    if (isolations.isEmpty() || random.oneIn(2)) {
      return OptionalInt.empty();
    }
    Step isolation = random.of(isolations);
    int forMs = (int) (isolation.options().nanos("for") / MS);
    return OptionalInt.of((int) (isolation.atNanos() / MS) + random.between(forMs / 2, forMs));
  }

  /// These affect the whole world, and only the first cluster checks response times.
  static boolean isGlobal(FaultKind kind) {
    return kind == FaultKind.LOSS || kind == FaultKind.SILENT_CLIENTS;
  }

  String faultOptions(int forMs, int node, Choices random) {
    int nodes = scenario.nodes();
    int other = (node + random.between(0, nodes - 1)) % (nodes + 1) + 1;
    return lasting(forMs)
        + " node="
        + node
        + " other="
        + other
        + " detail="
        + random.between(0, 999_999);
  }

  private static String lasting(int ms) {
    return "for=" + Step.seconds(ms * MS);
  }
}
