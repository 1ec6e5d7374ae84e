package io.millrace.acceptance.parity;

import static java.util.stream.Collectors.joining;

import io.millrace.acceptance.chaos.Plane;
import io.millrace.acceptance.chaos.Topology;
import io.millrace.acceptance.parity.Fault.Traffic;
import io.millrace.acceptance.parity.GroupSpec.Commits;
import io.millrace.acceptance.parity.GroupSpec.Restarts;
import io.millrace.acceptance.parity.ProducerSpec.Delivery;
import io.millrace.acceptance.parity.Scenario.Event;
import io.millrace.acceptance.parity.Scenario.Library;
import io.millrace.acceptance.parity.Scenario.Security;
import io.millrace.acceptance.parity.Scenario.Topic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Draws a [Scenario] from a seed. A change to the draws changes the scenario of every seed.
final class ScenarioGenerator {
  /// Of each topic with records, at the start.
  static final int PARTITIONS = 3;

  private static final int LONGEST_NAME = 249;

  /// From this seed on, a scenario may begin with dropped connections or packets, or two faults.
  private static final int FIRST_NETWORK_SEED = 101;

  private final Random random;
  private final Topology topology;
  private final int replicationFactor;
  private final List<String> names = new ArrayList<>();
  private final List<String> deletable = new ArrayList<>();
  private final Map<String, Integer> partitions = new HashMap<>();
  private final List<Topic> topics;

  private ScenarioGenerator(long seed) {
    // The first draws of java.util.Random are alike for consecutive seeds.
    random = new Random(new SplittableRandom(seed).nextLong());
    topology = topology();
    replicationFactor = Math.min(topology.brokers().size(), oneOf(2, 3, 3));
    topics = List.of(topic(), topic());
  }

  static Scenario generate(long seed) {
    return new ScenarioGenerator(seed).scenario(seed);
  }

  private Scenario scenario(long seed) {
    Security security =
        oneOf(Security.PLAINTEXT, Security.PLAINTEXT, Security.SSL, Security.SASL_SSL);
    List<ProducerSpec> producers = new ArrayList<>();
    List<GroupSpec> groups = new ArrayList<>();
    for (Library library : Library.values()) {
      String name = library.name().toLowerCase(Locale.ROOT);
      // Every send of kafkajs is a request of its own, which applications wait for.
      boolean waits = library == Library.KAFKAJS;
      producers.add(new ProducerSpec(name + "-default", library, Delivery.DEFAULT, waits, false));
      Delivery delivery = oneOf(Delivery.values());
      producers.add(
          new ProducerSpec(name + "-producer", library, delivery, oneIn(3) || waits, oneIn(3)));
      groups.add(group(name + "-group", library));
    }
    groups.add(group("java-group-2", Library.JAVA));
    // Only without other writes does Millrace fence a silent broker sooner than Kafka.
    if (seed % 5 == 1) {
      producers.replaceAll(ProducerSpec::withIdempotence);
    }
    List<Event> events = new ArrayList<>();
    IntStream.range(0, oneOf(2, 3)).forEach(_ -> events.add(event()));
    if (seed >= FIRST_NETWORK_SEED && topology.size() > 1 && oneIn(2)) {
      events.set(0, new Event(networkFault(), events.getFirst().calls()));
    }
    String pattern =
        names.stream().map(it -> it.replace(".", "[.]")).collect(joining("|", "^(", ")$"));
    return new Scenario(seed, topology, security, topics, pattern, producers, groups, events);
  }

  private Topology topology() {
    boolean racks = oneIn(3);
    if (oneIn(2)) {
      return new Topology(3, 3, false, racks);
    }
    int size = oneOf(1, 2, 3, 4);
    int controllers = size < 4 ? 1 : oneOf(1, 3);
    return new Topology(size, controllers, controllers < size && oneIn(2), racks);
  }

  private Topic topic() {
    String name = topicName();
    partitions.put(name, PARTITIONS);
    int first = random.nextInt(topology.brokers().size());
    var replicas = IntStream.range(0, PARTITIONS).mapToObj(it -> replicas(first + it)).toList();
    return new Topic(name, replicas, replicationFactor == 3 ? oneOf(1, 2) : 1);
  }

  private List<Integer> replicas(int first) {
    List<Integer> brokers = new ArrayList<>(topology.brokers());
    Collections.rotate(brokers, -first);
    return List.copyOf(brokers.subList(0, replicationFactor));
  }

  /// A legal name, often with punctuation at either end, or with the suffix of a broker's files.
  private String topicName() {
    String start = oneOf("", "", ".", "_", "-", "__", "..") + oneOf("orders", "A.b", "7");
    String end = names.size() + oneOf("", "", ".", "-0", ".log", ".tmp", "-delete", "-future");
    int padding = oneIn(8) ? LONGEST_NAME - start.length() - end.length() : 0;
    names.add(start + "x".repeat(padding) + end);
    return names.getLast();
  }

  private GroupSpec group(String name, Library library) {
    boolean configurable = library != Library.KAFKAJS;
    return new GroupSpec(
        name,
        library,
        oneOf(1, 2),
        library == Library.JAVA && oneIn(2),
        oneOf(Commits.values()),
        configurable ? oneOf(Restarts.values()) : oneOf(Restarts.NEVER, Restarts.ROLLING),
        oneIn(2),
        oneIn(3),
        configurable && oneIn(4),
        oneIn(4));
  }

  private Event event() {
    return new Event(fault(), IntStream.range(0, oneOf(1, 2)).mapToObj(_ -> call()).toList());
  }

  private Fault fault() {
    int seconds = 1 + random.nextInt(20);
    Traffic traffic = topology.size() == 1 ? Traffic.NODES_AND_CLIENTS : oneOf(Traffic.values());
    int broker = oneOf(topology.brokers());
    return switch (random.nextInt(12)) {
      case 0, 1, 2 -> new Fault.Pause(subset(), seconds);
      case 3, 4, 5 -> new Fault.Cut(subset(), traffic, seconds);
      case 6 -> new Fault.Kill(subset(), seconds);
      case 7 -> new Fault.RollingRestart(topology.nodes());
      case 8 -> new Fault.FullRestart();
      case 9 -> new Fault.NewAddress(broker);
      case 10 -> new Fault.LateLoadBalancer(broker, seconds);
      default -> new Fault.None();
    };
  }

  /// Drops outlast the 30 s of `replica.socket.timeout.ms` and `replica.lag.time.max.ms`.
  private Fault networkFault() {
    int seconds = 1 + random.nextInt(10);
    var cut = new Fault.Cut(subset(), oneOf(Traffic.values()), 1 + random.nextInt(10));
    return oneOf(
        new Fault.DroppedConnections(List.of(Plane.BROKER), 35),
        new Fault.DroppedConnections(List.of(Plane.BROKER, Plane.CONTROLLER), 35),
        new Fault.DroppedPackets(oneOf(topology.brokers()), oneOf(300, 1_400), 65),
        new Fault.Overlap(cut, new Fault.Pause(subset(), seconds)),
        new Fault.Overlap(cut, new Fault.Kill(subset(), seconds)));
  }

  /// Any nodes, but at least one.
  private List<Integer> subset() {
    int mask = 1 + random.nextInt((1 << topology.size()) - 1);
    return topology.nodes().stream().filter(node -> (mask & (1 << (node - 1))) != 0).toList();
  }

  private AdminCall call() {
    String topic = oneOf(topics).name();
    return switch (random.nextInt(6)) {
      case 0, 1 -> new AdminCall.Grow(topic, partitions.merge(topic, 1, Integer::sum));
      case 2 ->
          oneOf(
              new AdminCall.Configure(topic, "retention.ms", "2592000000"),
              new AdminCall.Configure(topic, "compression.type", "gzip"),
              new AdminCall.Configure(topic, "segment.ms", "5000"),
              new AdminCall.Configure(topic, "message.timestamp.type", "LogAppendTime"));
      case 3 ->
          new AdminCall.Move(
              topic, random.nextInt(PARTITIONS), replicas(random.nextInt(topology.size())));
      default -> createOrDelete();
    };
  }

  private AdminCall createOrDelete() {
    if (!deletable.isEmpty()) {
      return new AdminCall.Delete(deletable.removeFirst());
    }
    deletable.add(topicName());
    return new AdminCall.Create(deletable.getLast(), replicationFactor);
  }

  private boolean oneIn(int chances) {
    return random.nextInt(chances) == 0;
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
