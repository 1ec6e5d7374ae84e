package io.millrace.simulation.generator;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.simulation.link.WanFault;
import io.millrace.simulation.operator.Command;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.ProgramParser;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.program.Variant;
import io.millrace.simulation.scenario.Durability;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.FaultSchedule;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import io.millrace.simulation.scenario.Workload;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Generates and reads programs. A workload that the scenario names is also used on the shared
/// topics; with `mixed`, the seed adds a random subset of the others (swarm testing).
public final class Programs {
  /// From 4 ms on, a mirror sends 16 fetches per round trip. At 30 ms they are most of a run's
  /// events.
  private static final List<Integer> ROUND_TRIPS_MS =
      List.of(2, 2, 2, 2, 2, 2, 2, 30, 80, 120, 200, 200);

  /// A targeted program continues for this long after its last step, which may have to be retried.
  private static final int FINAL_SECONDS = 6;

  private static final int SHORT_FINAL_SECONDS = 3;

  private static final Set<String> ROLE_CHANGES =
      Set.of("links/failover", "links/reverse", "links/promote", "links/delete");

  private final long seed;
  private final Scenario scenario;
  private final Effects required;

  private Programs(long seed, Scenario scenario, Effects required) {
    this.required = required;
    this.seed = seed;
    this.scenario = scenario;
  }

  /// @param source one line with a [Scenario], or the lines of a program, whose seed is replaced
  /// @throws IllegalArgumentException if it is invalid
  public static Program of(long seed, String source) {
    return isProgram(source)
        ? parse(source).withSeed(seed)
        : new Programs(seed, Scenario.parse(source), Effects.NONE).generate();
  }

  /// A program in which these effects are likely. It has no other features, to stay cheap.
  public static Program around(long seed, Effects effects) {
    return around(seed, effects, false);
  }

  /// The same for a few effects, which all meet on one topic.
  static Program shortAround(long seed, Effects effects) {
    return around(seed, effects, true);
  }

  private static Program around(long seed, Effects effects, boolean isShort) {
    Scenario scenario =
        Scenario.parse("nodes=1 seconds=1000")
            .withTopology(effects.topology().orElseThrow())
            .withFaults(Set.copyOf(effects.faults()))
            .withDurability(
                effects.has("write-caching") && seed % 2 == 0
                    ? Durability.PAGE_CACHE
                    : Durability.FSYNC);
    if (effects.needReplicas()) {
      scenario = scenario.withNodes(effects.nodes()).withRegions(effects.has("regions") ? 3 : 1);
    }
    Scenario timed =
        scenario.withWorkloads(
            Set.of(effects.has("default-timers") ? Workload.BACKGROUND : Workload.OPERATOR));
    Program layout = new Programs(seed, timed, effects).layout(scenario.nodes() == 1);
    if (isShort) {
      layout = layout.withTopics(layout.topics().subList(0, 1));
    }
    List<Step> steps =
        new TargetedSteps(layout, effects, new StepGenerator(layout, scenario), isShort).generate();
    int lastSecond = (int) (steps.stream().mapToLong(Step::atNanos).max().orElse(0) / SECOND);
    return layout
        .withSteps(steps)
        .withScenario(
            layout
                .scenario()
                .withSeconds(lastSecond + (isShort ? SHORT_FINAL_SECONDS : FINAL_SECONDS)));
  }

  public static boolean isProgram(String source) {
    return source.contains("\n");
  }

  public static Program parse(String text) {
    return ProgramParser.parse(
        text,
        step -> {
          if (WanFault.isOne(step)) {
            step.options().requireKeys("for").nanos("for");
          } else if (step.action().equals(Step.STOP_CLIENT)) {
            step.options().requireKeys("for", "group").nanos("for");
          } else if (Step.ADDITIONS.contains(step.action())) {
            step.options().requireKeys();
          } else {
            Command.named(step.action()).validate(step.options());
          }
        });
  }

  private Program generate() {
    if (!scenario.hasSharedTopics()) {
      List<Step> faults =
          FaultSchedule.draw(
                  seed, 0, scenario.seconds() * SECOND, scenario.nodes(), scenario.possibleFaults())
              .stream()
              .map(fault -> Step.of(fault, Topology.ORIGIN))
              .toList();
      return new Program(seed, loops(2), 0, false, scenario, List.of(), List.of(), faults);
    }
    List<Step> steps = new StepGenerator(layout(false), scenario).generate();
    Program program =
        layout(scenario.nodes() == 1 || steps.stream().noneMatch(Programs::mayDelayPrimary))
            .withSteps(steps);
    boolean hasBacklog = program.has("links/pause") && program.has("links/resume");
    return program.withSmallFetches(hasBacklog && new Choices(seed, scenario, "fetches").oneIn(2));
  }

  /// As in Kafka, a primary's follower that lags for longer than `delete.retention.ms` misses
  /// tombstones and markers. A mirror's follower must copy its log again.
  private static boolean mayDelayPrimary(Step step) {
    return step.isFault()
        ? step.cluster().equals(Topology.ORIGIN) || step.toFault(0).kind().isIncident()
        : ROLE_CHANGES.contains(step.action());
  }

  /// The program without steps.
  private Program layout(boolean tombstonesMayExpire) {
    var random = new Choices(seed, scenario, "layout");
    List<String> names =
        scenario.hasDefaultTimers() || random.oneIn(8) || required.has("delete-topics")
            ? List.of("events", "payments")
            : List.of("events");
    List<Program.SharedTopic> topics =
        names.stream().map(name -> topic(name, tombstonesMayExpire)).toList();
    return new Program(
        seed,
        loops(random.of(List.of(1, 1, 2, 2, 3, 4))),
        required.equals(Effects.NONE) ? random.of(ROUND_TRIPS_MS) : ROUND_TRIPS_MS.getFirst(),
        false,
        scenario.withWorkloads(scenario.separateWorkloads()),
        topics,
        topics.stream().flatMap(this::clients).toList(),
        List.of());
  }

  /// A loop that a fault blocks should seldom be the one that serves the quorum.
  private int loops(int usual) {
    return scenario.faults().stream().anyMatch(FaultKind::blocksLoop) ? 8 : usual;
  }

  private boolean selects(Choices random, int oneIn, Workload... counterparts) {
    return (random.oneIn(oneIn)
            && (scenario.workloads().contains(Workload.MIXED) || scenario.isTiered()))
        || Stream.of(counterparts).anyMatch(scenario.workloads()::contains);
  }

  private Program.SharedTopic topic(String name, boolean tombstonesMayExpire) {
    var random = new Choices(seed, scenario, "topic " + name);
    boolean slow = scenario.hasDefaultTimers();
    boolean compacted =
        slow ? name.equals("events") : selects(random, 3) || required.has("compaction");
    boolean expires = slow ? !compacted : selects(random, 6) || required.has("retention");
    String settings = "segment.ms=" + (slow ? 120_000 : random.of(List.of(500, 500, 1_500, 4_000)));
    if (compacted) {
      settings +=
          " min.cleanable.dirty.ratio=0 cleanup.policy=compact"
              + (expires || required.has("delete-records") ? ",delete" : "");
    }
    if (compacted
        && tombstonesMayExpire
        && (selects(random, 2) || (required.has("deleter") && random.oneIn(2)))) {
      settings += " delete.retention.ms=2000";
    }
    if (compacted && hasEndlessLag()) {
      settings += " min.compaction.lag.ms=" + Program.SharedTopic.ENDLESS_LAG_MS;
    }
    if (expires) {
      settings += " retention.ms=" + (slow ? 600_000 : 15_000);
    }
    boolean tiered = selects(random, 4, Workload.TIERED) || required.has("tiering");
    if (tiered) {
      settings += " " + tierSettings(name, compacted, expires);
    }
    if (scenario.durability() == Durability.FSYNC) {
      settings += selects(random, 6) || required.has("write-caching") ? " write.caching=true" : "";
    } else if (selects(random, 3) || (required.has("write-caching") && random.oneIn(3))) {
      settings += random.of(List.of(" write.caching=false", " flush.messages=1"));
    }
    int partitions = required.equals(Effects.NONE) ? partitions(name, compacted, tiered) : 4;
    return new Program.SharedTopic(name, partitions, Options.parse(settings));
  }

  private boolean hasEndlessLag() {
    return required.has(Words.of(Sequence.SHORTER_LAG_BEFORE_A_MOVE));
  }

  private int partitions(String topic, boolean compacted, boolean tiered) {
    if (scenario.hasDefaultTimers() && compacted) {
      return 40;
    }
    // With 12, a node usually leads partitions of every catalog shard.
    return tiered && scenario.nodes() > 1 && scenario.faults().contains(FaultKind.LOST_CATALOG)
        ? new Choices(seed, scenario, "partitions " + topic).of(List.of(4, 12))
        : 4;
  }

  /// Most programs read from the store as early as possible.
  private String tierSettings(String topic, boolean compacted, boolean expires) {
    if (required.has(Words.of(Sequence.LATE_TIERING))) {
      return "remote.storage.enable=false local.retention.bytes=1";
    }
    if (required.has(Words.of(Sequence.TIERING_OFF_AND_ON))) {
      return "remote.storage.enable=true remote.log.delete.on.disable=true";
    }
    if (scenario.hasDefaultTimers()) {
      return "remote.storage.enable=true local.retention.bytes=1";
    }
    var random = new Choices(seed, scenario, "segments " + topic);
    return "remote.storage.enable=true "
        // Replicas then roll at different offsets, so the copies of two leaders overlap.
        + (scenario.nodes() > 1 && random.oneIn(2) ? "segment.jitter.ms=400 " : "")
        + (NestedFaults.outdateCatalog(scenario.faults())
            ? recoverySettings(topic, compacted)
            : (expires && random.oneIn(2)
                    ? "retention.bytes=2000 local.retention.bytes=1000"
                    : "local.retention.bytes=1")
                + (random.oneIn(2) ? " file.delete.delay.ms=1000" : ""));
  }

  /// A recovery of the catalog depends on which records are still local, and on which objects are
  /// already merged or deleted.
  private String recoverySettings(String topic, boolean compacted) {
    var random = new Choices(seed, scenario, "tiering " + topic);
    return "local.retention."
        + random.of(List.of("bytes=1", "bytes=1000", "bytes=4000", "ms=5000"))
        + (random.oneIn(4) ? "" : " file.delete.delay.ms=100")
        + (compacted && random.oneIn(3) && !hasEndlessLag() ? " min.compaction.lag.ms=3000" : "");
  }

  private Stream<Program.Client> clients(Program.SharedTopic topic) {
    var random = new Choices(seed, scenario, "clients " + topic.name());
    Set<ClientKind> kinds = EnumSet.allOf(ClientKind.class);
    kinds.removeIf(kind ->
        !switch (kind) {
          case PLAIN -> selects(random, 5, Workload.AT_LEAST_ONCE);
          case IDEMPOTENT -> selects(random, 2, Workload.IDEMPOTENT);
          case TRANSACTIONAL, COPIER -> selects(random, 2, Workload.TRANSACTIONS);
          case OLD_TRANSACTIONAL -> selects(random, 4, Workload.TRANSACTIONS);
          case CONSUMER -> selects(random, 2, Workload.CLASSIC_GROUP, Workload.CONSUMER_GROUP);
          case REGIONAL_CONSUMER -> selects(random, 5, Workload.READER);
          case DELETER -> selects(random, topic.isCompacted() ? 2 : 20);
          case PATTERN_CONSUMER -> selects(random, 6, Workload.CONSUMER_GROUP);
          case GUEST -> selects(random, 6, Workload.STRANGER);
          case SHARE_CONSUMER -> selects(random, 3, Workload.QUEUE);
        });
    if (topic.name().equals("events")) {
      Stream.of(ClientKind.values()).filter(it -> required.has(Words.of(it))).forEach(kinds::add);
    }
    if (scenario.topology().isActiveActive()) {
      kinds.add(ClientKind.REGIONAL_CONSUMER);
      kinds.add(random.of(List.of(ClientKind.CONSUMER, ClientKind.PATTERN_CONSUMER)));
    }
    if (!scenario.workloads().isEmpty() && kinds.stream().noneMatch(ClientKind::isProducer)) {
      kinds.add(ClientKind.IDEMPOTENT);
    }
    return kinds.stream().map(kind -> new Program.Client(kind, topic.name(), variant(kind, topic)));
  }

  private Variant variant(ClientKind kind, Program.SharedTopic topic) {
    var random = new Choices(seed, scenario, "members " + topic.name());
    if (kind == ClientKind.COPIER && scenario.topology().isActiveActive()) {
      return random.oneIn(3) ? Variant.SIMPLE : Variant.SLOW;
    }
    if (kind == ClientKind.SHARE_CONSUMER && !scenario.hasDefaultTimers()) {
      return new Choices(seed, scenario, "order " + topic.name()).oneIn(2)
          ? Variant.ORDERED
          : Variant.SIMPLE;
    }
    if (kind != ClientKind.CONSUMER || scenario.hasDefaultTimers()) {
      return Variant.SIMPLE;
    }
    if (selects(random, 8, Workload.CLASSIC_GROUP)) {
      return Variant.CLASSIC_GROUP;
    }
    return selects(random, 7, Workload.CONSUMER_GROUP) ? Variant.CONSUMER_GROUP : Variant.SIMPLE;
  }
}
