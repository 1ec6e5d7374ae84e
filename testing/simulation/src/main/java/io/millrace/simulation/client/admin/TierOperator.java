package io.millrace.simulation.client.admin;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.audit.tier.History;
import io.millrace.simulation.audit.tier.TierFacts;
import io.millrace.simulation.audit.tier.TieredTopic;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.RestlessClient;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Workload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Creates the tiered topics and keeps them moving: to other brokers, leaders and disks. It also
/// deletes records, and one topic. A request that fails is one change less.
public final class TierOperator extends RestlessClient {
  private static final long PAUSE_NANOS = 1_500_000_000L;
  private static final List<String> TOPICS =
      Stream.of(TieredTopic.values()).map(TieredTopic::topic).toList();
  private static final List<String> DIRECTORIES = List.of("/data", "/data1", "/data2");

  private final ClusterClient cluster;
  private final RandomGenerator random;
  private final Scenario scenario;
  private final int segmentMs;
  private final TierFacts facts;
  private final Timeline timeline;
  private boolean setUp;

  public TierOperator(
      World world,
      List<String> bootstrap,
      Scenario scenario,
      int segmentMs,
      TierFacts facts,
      Timeline timeline) {
    this.cluster = new ClusterClient(world, world.loops().getFirst(), "tier-operator", bootstrap);
    this.random = world.entropy().stream("what moves in tiered topics");
    this.scenario = scenario;
    this.segmentMs = segmentMs;
    this.facts = facts;
    this.timeline = timeline;
  }

  public void setUp() {
    cluster.later(() ->
        cluster.refresh(
            TOPICS,
            complete -> {
              setUp = complete;
              if (!complete) {
                Stream.of(TieredTopic.values()).forEach(this::create);
                setUp();
              }
            }));
  }

  public boolean isSetUp() {
    return setUp;
  }

  @Override
  public void start() {
    cluster
        .loop()
        .schedule(
            random.nextLong(PAUSE_NANOS),
            () ->
                cluster.refresh(
                    TOPICS,
                    complete -> {
                      if (!isIdle()) {
                        if (!complete) {
                          create(TieredTopic.DOOMED);
                        }
                        change(TieredTopic.values()[random.nextInt(TOPICS.size())]);
                        start();
                      }
                    }));
  }

  private void change(TieredTopic topic) {
    switch (random.nextInt(5)) {
      case 0, 1 -> reassign(topic);
      case 2 ->
          send(
              anyBroker(),
              AdminRequests.elect(topic.topic(), 0),
              "elects the preferred leader of " + topic);
      case 3 -> move(topic);
      default -> delete(topic);
    }
  }

  private void create(TieredTopic topic) {
    var settings = topic.settings(segmentMs, !scenario.possibleFaults().isEmpty());
    var request = AdminRequests.create(topic.topic(), 1, scenario.replicas(), settings);
    cluster.toAny(ApiKeys.CREATE_TOPICS, request, _ -> {});
  }

  /// Among three brokers a replica is new only after one has left.
  private void reassign(TieredTopic topic) {
    List<Integer> brokers =
        new ArrayList<>(IntStream.rangeClosed(1, scenario.nodes()).boxed().toList());
    Collections.shuffle(brokers, random);
    List<Integer> replicas =
        brokers.subList(
            0, scenario.nodes() == 3 && random.nextInt(3) == 0 ? 2 : scenario.replicas());
    send(
        anyBroker(),
        AdminRequests.reassign(topic.topic(), 0, replicas),
        "assigns " + topic + " to " + replicas);
  }

  private void move(TieredTopic topic) {
    String path = DIRECTORIES.get(random.nextInt(DIRECTORIES.size()));
    send(
        anyBroker(), AdminRequests.move(topic.partition(), path), "moves " + topic + " to " + path);
  }

  private void delete(TieredTopic topic) {
    if (topic == TieredTopic.DOOMED) {
      send(anyBroker(), AdminRequests.delete(topic.topic()), "deletes " + topic);
    } else if (!topic.isCompacted() && scenario.workloads().contains(Workload.DELETE_RECORDS)) {
      History history = facts.history(topic);
      long offset = random.nextLong(history.startOffset(), history.endOffset() + 1);
      history.onDeleting(offset);
      send(
          cluster.leader(topic.partition()),
          AdminRequests.trim(topic.partition(), offset),
          "deletes " + topic + " below " + offset);
    }
  }

  private int anyBroker() {
    return 1 + random.nextInt(scenario.nodes());
  }

  private void send(int broker, ApiMessage request, String what) {
    if (cluster.knows(broker)) {
      timeline.tell("operator", what + ", at n" + broker);
      cluster.broker(broker).send(ApiKeys.forId(request.apiKey()), request, _ -> {});
    }
  }

  @Override
  public String toString() {
    return cluster.name();
  }
}
