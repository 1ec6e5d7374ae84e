package io.millrace.simulation.program;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import io.millrace.simulation.scenario.Workload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/// Reads a [Program]. Lines may refer only to earlier lines, and `#` begins a comment.
public final class ProgramParser {
  private static final Pattern RUN =
      Pattern.compile("run seed=(-?\\d+) loops=([1-9]) round-trip-ms=(\\d{1,3})( small-fetches)?");
  private static final Pattern TOPIC = Pattern.compile("topic ([a-z]+) partitions=(\\d+)( .*|)");
  private static final Pattern CLIENT = Pattern.compile("client (\\S+) (\\S+)(?: (\\S+))?");
  private static final Pattern STEP = Pattern.compile("step (\\d+) at (\\S+) (\\S+) (\\S+)(.*)");

  private final Consumer<Step> validator;
  private final List<Program.SharedTopic> topics = new ArrayList<>();
  private final List<Program.Client> clients = new ArrayList<>();
  private final Map<Integer, Step> steps = new LinkedHashMap<>();
  private @Nullable Scenario scenario;
  private boolean smallFetches;
  private boolean hasRun;
  private long seed = 1;
  private int loops = 2;
  private int roundTripMs = 30;

  private ProgramParser(Consumer<Step> validator) {
    this.validator = validator;
  }

  /// @param validator checks the action and options of each step that is not a [FaultKind]
  /// @throws IllegalArgumentException names the invalid line
  public static Program parse(String text, Consumer<Step> validator) {
    return new ProgramParser(validator).parse(text.replace("\uFEFF", "").lines().toList());
  }

  private Program parse(List<String> lines) {
    for (int i = 0; i < lines.size(); i++) {
      try {
        read(lines.get(i).replaceFirst("#.*", "").trim().replaceAll("\\s+", " "));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    require(!topics.isEmpty() || scenario().clusters() == 1, "linked clusters need a topic");
    return new Program(
        seed,
        loops,
        roundTripMs,
        smallFetches,
        scenario(),
        topics,
        clients,
        List.copyOf(steps.values()));
  }

  private void read(String line) {
    switch (line.split(" ", 2)[0]) {
      case "" -> {}
      case "run" -> {
        Matcher run =
            match(RUN, line, "run seed=N loops=1..9 round-trip-ms=0..999 [small-fetches]");
        require(!hasRun, "a program has one run line");
        hasRun = true;
        seed = Options.parse("seed=" + run.group(1)).number("seed");
        loops = Integer.parseInt(run.group(2));
        roundTripMs = Integer.parseInt(run.group(3));
        smallFetches = run.group(4) != null;
      }
      case "scenario" -> setScenario(line.substring("scenario".length()));
      case "topic" -> addTopic(match(TOPIC, line, "topic NAME partitions=N [SETTING=VALUE]..."));
      case "client" -> addClient(match(CLIENT, line, "client KIND TOPIC [VARIANT]"));
      case "step" -> addStep(match(STEP, line, "step ID at SECONDS CLUSTER ACTION [KEY=VALUE]..."));
      default ->
          throw new IllegalArgumentException("expected run, scenario, topic, client or step");
    }
  }

  private void setScenario(String words) {
    require(scenario == null, "a program has one scenario");
    Options given = Options.parse(words);
    // The keys are sorted, so the topology takes precedence over the number of clusters.
    scenario = Scenario.parse("faults=none workloads=none " + given);
    require(
        !given.has("clusters") || given.integer("clusters") == scenario.clusters(),
        "this topology has " + scenario.clusters() + " clusters");
    require(
        Collections.disjoint(
            scenario.workloads(), List.of(Workload.MIXED, Workload.OPERATOR, Workload.TIERED)),
        "'mixed', 'operator' and 'tiered' only generate programs; write topic, client and step lines");
  }

  private void addTopic(Matcher line) {
    String name = line.group(1);
    require(
        !hasTopic(name) && !name.matches("orders|transfers|copies|jobs|lent|bait"),
        "the name '" + name + "' is taken");
    int partitions =
        Words.number("partitions", line.group(2), Program.SharedTopic.OUTPUT + 1, 1_000);
    Options settings = Options.parse(line.group(3));
    validate(settings);
    topics.add(new Program.SharedTopic(name, partitions, settings));
  }

  /// Otherwise the broker's refusal would count as a failed run.
  private static void validate(Options settings) {
    ConfigDef known = AddedTopicSettings.define(LogConfig.configDefCopy());
    for (String key : settings.values().keySet()) {
      require(known.names().contains(key), "'" + key + "' is not a topic setting");
    }
    try {
      known.parse(settings.values());
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private void addClient(Matcher line) {
    ClientKind kind = Words.one(ClientKind.class, line.group(1));
    Variant variant =
        line.group(3) == null ? Variant.SIMPLE : Words.one(Variant.class, line.group(3));
    var client = new Program.Client(kind, line.group(2), variant);
    require(variant.appliesTo(kind), "this kind of client has no such variant");
    require(
        variant == Variant.SIMPLE
            || variant == Variant.SLOW
            || variant == Variant.ORDERED
            || kind == ClientKind.CONSUMER
            || scenario().clusters() == 1,
        "with linked clusters, only a consumer or a slow copier can have a variant");
    require(hasTopic(client.topic()), "there is no topic '" + client.topic() + "'");
    require(
        clients.stream()
            .noneMatch(it -> it.topic().equals(client.topic()) && it.name().equals(client.name())),
        "the client is repeated");
    clients.add(client);
  }

  private void addStep(Matcher line) {
    var step =
        new Step(
            Words.number("the id", line.group(1), 0, Integer.MAX_VALUE),
            Step.parseSeconds(line.group(2)),
            line.group(3),
            line.group(4),
            Options.parse(line.group(5)));
    Topology topology = scenario().topology();
    require(
        topology.clusters().contains(step.cluster()), "the clusters are " + topology.clusters());
    require(
        step.atNanos() < scenario().seconds() * SECOND,
        "the step is after the scenario's last second");
    require(steps.put(step.id(), step) == null, "the id is repeated");
    if (step.isFault()) {
      step.options().requireKeys("node", "other", "for", "detail");
      Fault fault = step.toFault(0);
      Words.number("node", step.options().text("node"), 1, scenario().nodes());
      Words.number("other", step.options().text("other"), 1, scenario().nodes() + 1);
      require(fault.detail() >= 0, "detail is negative");
      require(
          fault.kind() == FaultKind.LOST_CATALOG
              ? scenario().faults().contains(FaultKind.LOST_CATALOG)
                  || topics.stream().anyMatch(Program.SharedTopic::isTiered)
              : scenario().possibleFaults().contains(fault.kind()),
          "the scenario does not list this fault, or cannot survive it");
    } else {
      validator.accept(step);
      require(!topics.isEmpty(), "this step needs a topic");
      require(
          topology != Topology.SINGLE || !step.action().startsWith("wan-"),
          "this step needs linked clusters");
      if (step.options().has("link")) {
        topology.link(step.options().text("link"));
      }
    }
  }

  private boolean hasTopic(String name) {
    return topics.stream().anyMatch(topic -> topic.name().equals(name));
  }

  private Scenario scenario() {
    if (scenario == null) {
      throw new IllegalArgumentException("a scenario line must come first");
    }
    return scenario;
  }

  private static Matcher match(Pattern pattern, String line, String syntax) {
    Matcher matcher = pattern.matcher(line);
    require(matcher.matches(), "expected: " + syntax);
    return matcher;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
