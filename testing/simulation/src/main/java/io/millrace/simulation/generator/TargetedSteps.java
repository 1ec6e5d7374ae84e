package io.millrace.simulation.generator;

import io.millrace.simulation.link.WanFault;
import io.millrace.simulation.operator.Command;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Draws steps that are likely to have the given [Effects]. Commands get valid arguments and the
/// steps that must precede them. They overlap with ordinary faults, and sometimes with a cluster's
/// first incident.
final class TargetedSteps {
  private static final int SWITCH_MS = 5_000;
  private static final int DEFAULT_TIMERS_MS = 40_000;

  private static final Pattern SYMBOL = Pattern.compile("\\b[A-Z]\\b");

  /// Commands whose other arguments do other work.
  private static final Set<String> VARIED =
      Set.of(
          "alter-configs",
          "incremental-alter-configs",
          "change",
          "alter-partition-reassignments",
          "alter-replica-log-dirs",
          "backup/restore",
          "offset-commit",
          "replication-factor",
          "update-features");

  private final Program program;
  private final Effects effects;
  private final StepGenerator steps;
  private final Choices random;
  private final boolean isShort;

  /// By the time in milliseconds.
  private final NavigableMap<Integer, String> primaries = new TreeMap<>();

  /// The period in which commands and ordinary faults begin.
  private int periodMs;

  /// @param isShort whether the steps are few. They then get arguments that remove records too, and
  ///   precede or follow an incident
  TargetedSteps(Program program, Effects effects, StepGenerator steps, boolean isShort) {
    this.isShort = isShort;
    this.program = program;
    this.effects = effects;
    this.steps = steps;
    this.random = new Choices(program.seed(), program.scenario(), "targets");
    this.periodMs =
        program.scenario().hasDefaultTimers()
            ? DEFAULT_TIMERS_MS
            : 6_000 + 1_000 * effects.faults().size();
    primaries.put(0, Topology.ORIGIN);
  }

  List<Step> generate() {
    addLinkCommands();
    effects.sequence().ifPresent(this::addSequence);
    Command.ALL.stream()
        .filter(it -> effects.has(it.name()) && !it.parameters().has("link"))
        .filter(_ -> effects.sequence().isEmpty())
        .forEach(this::addCommand);
    Words.all(WanFault.class).stream()
        .filter(this::isUnsequenced)
        .forEach(it -> steps.add(time(), Topology.ORIGIN, it, "for=1.5"));
    unsequencedFaults()
        .filter(it -> !Effects.isSerial(it))
        .forEach(it -> addFault(it.isLong() ? 0 : time(), Topology.ORIGIN, it));
    addSerialFaults();
    return steps.added();
  }

  private Stream<FaultKind> unsequencedFaults() {
    return effects.faults().stream().filter(it -> isUnsequenced(Words.of(it)));
  }

  /// Whether the program needs this action, and its sequence lacks it.
  private boolean isUnsequenced(String action) {
    return effects.has(action)
        && effects.sequence().stream().flatMap(Sequence::actions).noneMatch(action::equals);
  }

  private void addSequence(Sequence sequence) {
    List<Integer> nodes =
        random.shuffled(IntStream.rangeClosed(1, program.scenario().nodes()).boxed().toList());
    Map<String, Integer> symbols = new TreeMap<>(Map.of("P", random.between(0, 2)));
    for (int i = 0; i < nodes.size(); i++) {
      symbols.put(Character.toString('A' + i), nodes.get(i));
    }
    int atMs = random.between(3_000, 4_500);
    for (Sequence.Line line : sequence.lines()) {
      atMs += random.between(line.minMs(), line.maxMs());
      String action = random.of(line.actions());
      Map<String, String> arguments = new LinkedHashMap<>();
      if (Words.all(FaultKind.class).contains(action)) {
        arguments.putAll(Options.parse(faultOptions(Words.one(FaultKind.class, action))).values());
      }
      line.arguments()
          .values()
          .forEach((key, choices) -> arguments.put(key, random.of(List.of(choices.split("\\|")))));
      String cluster = Objects.requireNonNullElse(arguments.remove("at"), Topology.ORIGIN);
      String text =
          SYMBOL
              .matcher(new Options(arguments).toString())
              .replaceAll(it -> String.valueOf(symbols.get(it.group())));
      steps.add(atMs, cluster, action, text);
    }
    periodMs = atMs;
  }

  /// In a short program, half of the steps are close to an earlier one.
  private int time() {
    if (isShort && !steps.added().isEmpty() && random.oneIn(2)) {
      return (int) (random.of(steps.added()).atNanos() / Step.MS) + random.between(-500, 1_000);
    }
    return random.between(1_500, periodMs);
  }

  private void addLinkCommands() {
    // A link with a prefix switches only once, but a failover may interrupt its promotion.
    boolean prefixed = program.topology() == Topology.PREFIXED;
    List<String> switches =
        prefixed ? List.of("promote", "failover") : List.of("reverse", "failover", "promote");
    List<String> order =
        new ArrayList<>(List.of("delete", "create", "pause", "resume", "drop-lease"));
    order.addAll(switches);
    order.removeIf(it -> !isUnsequenced("links/" + it));
    int atMs = isShort ? random.between(0, 3_000) : 0;
    for (String command : order) {
      Topology.Edge link = program.topology().links().getFirst();
      atMs += random.between(1_000, 2_500);
      String mirror = link.peerOf(primaryAt(atMs));
      if (isShort && command.equals("failover") && !random.oneIn(3)) {
        steps.add(atMs - 800, link.peerOf(mirror), Words.of(WanFault.WAN_CUT), "for=3");
      }
      steps.add(atMs, mirror, "links/" + command, "link=" + link.name());
      periodMs = Math.max(periodMs, atMs);
      if (switches.contains(command) && !prefixed) {
        primaries.put(atMs + 1_000, mirror);
        atMs += program.topology() == Topology.LEASE ? 2 * SWITCH_MS : SWITCH_MS;
      }
    }
  }

  private String primaryAt(int atMs) {
    return Objects.requireNonNull(primaries.floorEntry(atMs)).getValue();
  }

  private void addCommand(Command command) {
    // A deletion ends the topic's history, which should have had time for segments and their
    // cleanup.
    int atMs =
        isShort && command.name().equals("delete-topics")
            ? periodMs - random.between(0, 1_000)
            : time();
    for (String line : script(command)) {
      String[] words = line.split(" ", 2);
      boolean stops = words[0].equals(Step.STOP_CLIENT);
      int sessionSeconds = program.scenario().hasDefaultTimers() ? 50 : 6;
      steps.add(
          atMs,
          primaryAt(atMs),
          words[0],
          words[1] + (stops ? " for=" + (sessionSeconds + 2) : ""));
      atMs += stops ? 1_000 * sessionSeconds : random.between(500, 1_500);
    }
  }

  /// One step per line.
  private List<String> script(Command command) {
    String name = command.name();
    String line = name + " " + arguments(command);
    return switch (name) {
      case "add-raft-voter", "remove-raft-voter", "create-topics", "trash/restore", "trash/purge" ->
          List.of(); // Their prerequisites have these steps.
      case "backup/store" -> List.of(line, line, line); // The store is faulty half of the time.
      case "delete-topics" -> deletionScript();
      case "alter-share-group-offsets", "delete-share-group-offsets" ->
          List.of("stop-client group=events-share-consumer", line);
      case "unregister-controller" -> List.of(name + " node=1", name + " node=2");
      case "elect-leaders" -> {
        String reorder = "alter-partition-reassignments topic=events partition=1 replicas=";
        yield List.of(reorder + "3,2,1", line, reorder + "2,3,1", line);
      }
      default -> List.of(line);
    };
  }

  /// Uses the last topic, so that the model can still check all rules on any other.
  private List<String> deletionScript() {
    String topic = " topic=" + program.topicNames().getLast();
    String delete = "delete-topics" + topic;
    String create = "create-topics" + topic + " partitions=4";
    List<String> lines = new ArrayList<>(List.of(delete));
    if (effects.has("trash/restore")) {
      lines.add("trash/restore" + topic);
    }
    if (effects.has("trash/purge")) {
      lines.addAll(effects.has("trash/restore") ? List.of(create, delete) : List.of());
      lines.add("trash/purge" + topic);
    }
    if (!isShort || effects.has("create-topics")) {
      lines.add(create);
    }
    return lines;
  }

  private String arguments(Command command) {
    if (isShort && VARIED.contains(command.name()) && !random.oneIn(4)) {
      return steps.arguments(command, random);
    }
    return switch (command.name()) {
      case "alter-configs" ->
          "topic=events set="
              + (effects.has("tiering") ? "remote.storage.enable=true" : "segment.ms=200");
      case "incremental-alter-configs" ->
          random.oneIn(3)
              ? steps.arguments(command, random)
              : "topic=events set=compression.type=gzip";
      case "change" ->
          "topic=events set=change.consent.required="
              + random.oneIn(8)
              + " accept=weakens-guarantee";
      case "elect-leaders" -> "topic=events partition=1 type=preferred";
      default ->
          // The first choice of each parameter is valid.
          command
              .parameters()
              .toString()
              .replaceAll("\\|\\S*", "")
              .replace("TOPIC", "events")
              .replace("SHARE_GROUP", "events-share-consumer")
              .replace("GROUP", "events-consumer");
    };
  }

  /// Distributes them over the clusters, so that each has at most one final fault, as its last.
  private void addSerialFaults() {
    List<FaultKind> kinds = random.shuffled(unsequencedFaults().filter(Effects::isSerial).toList());
    kinds.sort(Comparator.comparing(Effects::isFinal).thenComparing(Effects::addsBrokers));
    List<String> clusters = random.shuffled(program.topology().clusters());
    for (int first = 0; first < clusters.size(); first++) {
      boolean overlaps =
          isShort ? !random.oneIn(4) : kinds.size() > clusters.size() && random.oneIn(4);
      int atMs = overlaps ? time() : periodMs + 2_000;
      for (int i = first; i < kinds.size(); i += clusters.size()) {
        addFault(atMs, clusters.get(first), kinds.get(i));
        atMs += 1_000 * Effects.usualSeconds(kinds.get(i));
      }
    }
  }

  private String faultOptions(FaultKind kind) {
    int node = random.between(1, program.scenario().nodes());
    return "for="
        + Step.seconds(random.between(100, isShort && kind.isIncident() ? 5_000 : 2_000) * Step.MS)
        + " node="
        + node
        + " other="
        + (node + 1)
        + " detail="
        + random.between(0, 999_999);
  }

  private void addFault(int atMs, String cluster, FaultKind kind) {
    String options = faultOptions(kind);
    if (kind == FaultKind.BIT_FLIP) {
      // Only batches below a checkpoint are damaged, and a clean stop writes one.
      steps.add(Math.max(3_000, atMs / 2), cluster, Words.of(FaultKind.RESTART), options);
    }
    steps.add(atMs, cluster, Words.of(kind), options);
  }
}
