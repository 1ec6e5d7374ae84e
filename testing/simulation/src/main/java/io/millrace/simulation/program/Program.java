package io.millrace.simulation.program;

import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Everything that determines a run. [ProgramParser] reads what [#toString] writes.
///
/// @param seed selects the schedule of events, the clients' choices and the hardware
/// @param loops event loops per node
/// @param roundTripMs between clusters
/// @param smallFetches limits fetch responses to 1 KiB, so that a backlog takes many, as a real one
///   does. Otherwise each response has a whole segment
/// @param scenario the clusters, and the workloads that have their own topics in the first one
/// @param topics shared by the clients, the links and the operator
public record Program(
    long seed,
    int loops,
    int roundTripMs,
    boolean smallFetches,
    Scenario scenario,
    List<SharedTopic> topics,
    List<Client> clients,
    List<Step> steps) {

  public record SharedTopic(String name, int partitions, Options settings) {
    /// The partition that the copier writes to.
    public static final int OUTPUT = 3;

    /// Is part of the name under which the operator restores a topic from the trash.
    public static final String RESTORED = ".restored-";

    /// A `min.compaction.lag.ms` that no clock fault exceeds.
    public static final String ENDLESS_LAG_MS = "1000000000000000";

    public SharedTopic(String name, int partitions) {
      this(name, partitions, Options.parse(""));
    }

    public boolean isTiered() {
      return settings.is("remote.storage.enable", "true");
    }

    /// Whether it is created with `remote.storage.enable=false`, for a step to enable it.
    public boolean isTieredLater() {
      return settings.is("remote.storage.enable", "false");
    }

    /// Whether its own settings compact it during a run.
    public boolean isCompactedRoutinely() {
      return isCompacted() && !settings.is("min.compaction.lag.ms", ENDLESS_LAG_MS);
    }

    public boolean isCompacted() {
      return settings.values().getOrDefault("cleanup.policy", "").contains("compact");
    }

    @Override
    public String toString() {
      return ("topic " + name + " partitions=" + partitions + " " + settings).trim();
    }
  }

  public record Client(ClientKind kind, String topic, Variant variant) {
    public Client(ClientKind kind, String topic) {
      this(kind, topic, Variant.SIMPLE);
    }

    private String variantAfter(String separator) {
      return variant == Variant.SIMPLE ? "" : separator + Words.of(variant);
    }

    /// Also its group id and transactional id. A group has one id for the topics of all origins.
    public String name() {
      return (kind.hasGroup() ? topic.replaceFirst("^(west|north)-", "") : topic)
          + "-"
          + Words.of(kind)
          + (variant == Variant.ORDERED ? "" : variantAfter("-"));
    }

    @Override
    public String toString() {
      return "client " + Words.of(kind) + " " + topic + variantAfter(" ");
    }
  }

  public Program {
    topics = List.copyOf(topics);
    clients = List.copyOf(clients);
    steps = steps.stream().sorted(Comparator.comparingLong(Step::atNanos)).toList();
  }

  /// A part of a run, which has the seed and the hardware.
  public static Program of(String scenario, List<SharedTopic> topics, List<Client> clients) {
    return new Program(0, 1, 0, false, Scenario.parse(scenario), topics, clients, List.of());
  }

  public Topology topology() {
    return scenario.topology();
  }

  /// The cluster in which the topics are created.
  public String origin() {
    return topics.isEmpty() ? Topology.ORIGIN : topology().originOf(topics.getFirst().name);
  }

  /// The links that mirror the topics.
  public List<Topology.Edge> links() {
    return topology().links(origin());
  }

  public boolean hasLink(String name) {
    return links().stream().anyMatch(it -> it.name().equals(name));
  }

  /// This program, and one for each further origin. Those have a topic with default settings and a
  /// producer, and the first topic's simple consumers also read it.
  public List<Program> byOrigin() {
    return topology().origins().stream()
        .map(it -> it.equals(origin()) ? this : forOrigin(it))
        .toList();
  }

  private Program forOrigin(String cluster) {
    String first = topics.getFirst().name;
    var topic = new SharedTopic(cluster + "-" + first, SharedTopic.OUTPUT + 1);
    Stream<ClientKind> groups =
        Stream.of(ClientKind.CONSUMER, ClientKind.PATTERN_CONSUMER, ClientKind.REGIONAL_CONSUMER)
            .filter(kind -> clients.contains(new Client(kind, first)));
    return withTopics(List.of(topic))
        .withClients(
            Stream.concat(Stream.of(ClientKind.IDEMPOTENT), groups)
                .map(kind -> new Client(kind, topic.name))
                .toList());
  }

  public List<String> topicNames() {
    return topics.stream().map(SharedTopic::name).toList();
  }

  /// Whether the topic is one of this program's, or its mirror, side topic or restored copy.
  public boolean owns(String topic) {
    return topicNames().stream().anyMatch(Topology.sharedName(topic)::startsWith);
  }

  /// Whether the clusters have object stores.
  public boolean hasStore() {
    return topics.stream().anyMatch(it -> it.isTiered() || it.isTieredLater());
  }

  public boolean has(String action) {
    return steps.stream().anyMatch(step -> step.action().equals(action));
  }

  /// Applies `without`, so that an omitted step cannot excuse anything.
  public Program withoutOmittedSteps() {
    return withSteps(steps.stream().filter(it -> !scenario.without().contains(it.id())).toList());
  }

  public Program withSeed(long other) {
    return new Program(other, loops, roundTripMs, smallFetches, scenario, topics, clients, steps);
  }

  public Program withSmallFetches(boolean small) {
    return new Program(seed, loops, roundTripMs, small, scenario, topics, clients, steps);
  }

  public Program withScenario(Scenario other) {
    return new Program(seed, loops, roundTripMs, smallFetches, other, topics, clients, steps);
  }

  /// Also removes the clients of topics that are gone.
  public Program withTopics(List<SharedTopic> others) {
    List<Client> remaining =
        clients.stream()
            .filter(client -> others.stream().anyMatch(topic -> topic.name.equals(client.topic)))
            .toList();
    return new Program(seed, loops, roundTripMs, smallFetches, scenario, others, remaining, steps);
  }

  public Program withClients(List<Client> others) {
    return new Program(seed, loops, roundTripMs, smallFetches, scenario, topics, others, steps);
  }

  public Program withSteps(List<Step> others) {
    return new Program(seed, loops, roundTripMs, smallFetches, scenario, topics, clients, others);
  }

  @Override
  public String toString() {
    List<String> head =
        List.of(
            "run seed="
                + seed
                + " loops="
                + loops
                + " round-trip-ms="
                + roundTripMs
                + (smallFetches ? " small-fetches" : ""),
            "scenario " + scenario);
    return Stream.of(head, topics, clients, steps)
        .flatMap(List::stream)
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }
}
