package io.millrace.simulation.generator;

import io.millrace.simulation.link.WanFault;
import io.millrace.simulation.operator.Command;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The features, commands and faults that are to take effect in one program.
public record Effects(Set<String> names) {
  public static final List<String> ALL =
      Stream.of(
              Features.all(),
              Command.ALL.stream().map(Command::name).toList(),
              // Repairs need five nodes, and have their own scenarios.
              Words.all(FaultKind.class).stream()
                  .filter(it -> !Words.one(FaultKind.class, it).enablesRepairs())
                  .toList(),
              Words.all(WanFault.class))
          .flatMap(List::stream)
          .toList();

  static final Effects NONE = new Effects(Set.of());

  private static final List<String> TOPOLOGIES = Words.all(Topology.class);
  private static final Map<String, FaultKind> FAULTS =
      Stream.of(FaultKind.values()).collect(Collectors.toMap(Words::of, kind -> kind));
  private static final Map<String, List<String>> SEQUENCES =
      Stream.of(Sequence.values()).collect(Collectors.toMap(Words::of, Sequence::effects));
  private static final List<String> CLIENTS = Words.all(ClientKind.class);
  private static final Set<FaultKind> SINGLE_NODE_FAULTS =
      Scenario.parse("nodes=1 workloads=mixed")
          .withFaults(Set.of(FaultKind.values()))
          .possibleFaults();
  private static final int MAX_SERIAL_FAULTS = 5;
  private static final int MAX_FAULTS = 10;
  private static final int MAX_EFFECTS = 30;

  /// Includes the prerequisites.
  public static Effects of(Collection<String> names) {
    Set<String> all = new TreeSet<>(names);
    names.forEach(name -> all.addAll(prerequisites(name)));
    return new Effects(Collections.unmodifiableSet(all));
  }

  private static List<String> prerequisites(String name) {
    return switch (name) {
      case "lost-catalog", "backup/store" -> List.of("tiering");
      case "voter", "add-raft-voter", "remove-raft-voter" ->
          List.of("voter", "add-raft-voter", "remove-raft-voter");
      case "offset-commit", "offset-delete", "delete-groups" -> List.of("consumer");
      case "alter-share-group-offsets", "delete-share-group-offsets" -> List.of("share-consumer");
      case "bit-flip" -> List.of("consumer", "restart");
      case "full-transaction-log" -> List.of("transactional");
      case "regions",
          "many-brokers",
          "elect-leaders",
          "alter-partition-reassignments",
          "replication-factor",
          "unregister-controller" ->
          List.of("replicas");
      case "create-topics", "trash/restore", "trash/purge" -> List.of("delete-topics");
      case "links/create", "links/delete" -> List.of("links/create", "links/delete");
      case "links/resume", "links/pause" -> List.of("links/resume", "links/pause");
      case "links/drop-lease" -> List.of("lease");
      default ->
          SEQUENCES.containsKey(name) ? List.copyOf(of(SEQUENCES.get(name)).names) : List.of();
    };
  }

  public Effects with(String name) {
    return of(Stream.concat(names.stream(), Stream.of(name)).toList());
  }

  public boolean has(String name) {
    return names.contains(name);
  }

  /// Whether one program of moderate size can have them all.
  public boolean fitOneProgram() {
    List<FaultKind> faults = faults();
    return names.size() <= MAX_EFFECTS
        && faults.size() <= MAX_FAULTS
        && faults.stream().filter(Effects::isSerial).count() <= MAX_SERIAL_FAULTS
        && topology().isPresent()
        && sequence().stream().allMatch(this::leavesRoomFor)
        && (!has("lost-broker") || (!has("regions") && topology().get() == Topology.SINGLE))
        && (!has("many-brokers")
            || (!has("regions") && faults.stream().noneMatch(Effects::isSerial)));
  }

  /// Another serial fault could delay that of the sequence beyond its other steps.
  private boolean leavesRoomFor(Sequence sequence) {
    List<FaultKind> own = of(List.of(Words.of(sequence))).faults();
    return own.stream().noneMatch(Effects::isSerial)
        || faults().stream().filter(Effects::isSerial).allMatch(own::contains);
  }

  /// An estimate of the program's CPU time, in arbitrary units.
  public double cost() {
    int clusters = topology().orElseThrow().clusters().size();
    int seconds =
        (has("default-timers") ? 40 : 20)
            + faults().stream().mapToInt(Effects::usualSeconds).sum() / clusters;
    double load =
        6.0
            + CLIENTS.stream().filter(this::has).count()
            + (has("tiering") ? 4 : 0)
            + (has("delete-topics") ? 2 : 0);
    return load
        * seconds
        * (2 * clusters - 1)
        * (has("regions") || has("many-brokers") ? 9 : needReplicas() ? 4 : 1);
  }

  /// With ten brokers, replicas are placed on a ring.
  int nodes() {
    return has("many-brokers") ? 10 : has("lost-broker") ? 5 : needReplicas() ? 3 : 1;
  }

  boolean needReplicas() {
    return has("replicas") || !SINGLE_NODE_FAULTS.containsAll(faults());
  }

  /// Until a cluster has recovered from the fault.
  static int usualSeconds(FaultKind kind) {
    return switch (kind) {
      case LOST_REPLICAS, RESTORE_FILES, RESTORE_METADATA, LOST_QUORUM, SECOND_FAILURE -> 30;
      case STALL, HANGING_DISK, WRONG_CLOCK, FULL_TRANSACTION_LOG, CLONE -> 6;
      default -> isSerial(kind) ? 13 : 1;
    };
  }

  Optional<Sequence> sequence() {
    return Stream.of(Sequence.values()).filter(it -> has(Words.of(it))).findFirst();
  }

  List<FaultKind> faults() {
    return names.stream().flatMap(name -> Stream.ofNullable(FAULTS.get(name))).toList();
  }

  /// The first topology that allows them all.
  Optional<Topology> topology() {
    List<FaultKind> faults = faults();
    long minClusters =
        Math.max(
            faults.stream().filter(Effects::isFinal).count(),
            faults.stream().filter(Effects::addsBrokers).count());
    return Stream.of(Topology.values())
        .filter(it ->
            it.clusters().size() >= minClusters
                && names.stream().allMatch(name -> allows(it, name)))
        .findFirst();
  }

  private static boolean allows(Topology topology, String name) {
    if (TOPOLOGIES.contains(name)) {
      return TOPOLOGIES.indexOf(name) == topology.ordinal();
    }
    if (name.equals("many-brokers")) {
      return topology == Topology.SINGLE;
    }
    return switch (topology) {
      case SINGLE -> !name.startsWith("links/") && !name.startsWith("wan-");
      case PREFIXED -> !name.equals("links/reverse");
      case MESH -> !name.equals("links/promote");
      case PAIR, LEASE, CHAIN, MIRRORS, TWO_WAY -> true;
    };
  }

  /// A cluster has one such fault at a time.
  static boolean isSerial(FaultKind kind) {
    return kind.isIncident() || isFinal(kind);
  }

  /// A cluster has at most one such fault, and no `lost-quorum` after it.
  static boolean addsBrokers(FaultKind kind) {
    return kind == FaultKind.LOST_REPLICAS
        || kind == FaultKind.RESTORE_FILES
        || kind == FaultKind.SECOND_FAILURE;
  }

  /// No incident can follow such a fault in its cluster.
  static boolean isFinal(FaultKind kind) {
    return kind == FaultKind.VOTER
        || kind == FaultKind.DISK_LOSS
        || kind.name().startsWith("PERMANENT_");
  }
}
