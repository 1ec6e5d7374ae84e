package io.millrace.simulation.client.admin;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.audit.tier.TierFacts;
import io.millrace.simulation.audit.tier.TieredTopic;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.SimulatedClient;
import io.millrace.simulation.scenario.Scenario;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Enables tiering for [TieredTopic#LATE] in the middle of a run, and changes its leader while a
/// copy lag holds back part of the backlog. In one run in three, tiering was on and off before.
public final class TieringSwitch implements SimulatedClient {

  private static final String TOPIC = TieredTopic.LATE.topic();
  private static final String ENABLE = TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;
  private static final String LAG_MS = TopicConfig.REMOTE_COPY_LAG_MS_CONFIG;
  private static final String LOCAL_BYTES = TopicConfig.LOCAL_LOG_RETENTION_BYTES_CONFIG;

  private final ClusterClient cluster;
  private final Scenario scenario;
  private final TierFacts facts;
  private final Timeline timeline;
  private final Queue<Step> steps = new ArrayDeque<>();

  /// @param pausePercent of the run's length, before the action
  private record Step(int pausePercent, Runnable action) {}

  public TieringSwitch(
      World world, List<String> bootstrap, Scenario scenario, TierFacts facts, Timeline timeline) {
    this.cluster = new ClusterClient(world, world.loops().getFirst(), "tiering-switch", bootstrap);
    this.scenario = scenario;
    this.facts = facts;
    this.timeline = timeline;
  }

  @Override
  public void start() {
    boolean twice = cluster.random().nextInt(3) == 0;
    if (twice) {
      steps.add(new Step(0, () -> configure(Map.of(ENABLE, "true"))));
      steps.add(new Step(30, this::disable));
    }
    Map<String, String> lagging =
        Map.of(
            ENABLE, "true", LAG_MS, Integer.toString(400 * scenario.seconds()), LOCAL_BYTES, "-2");
    int first =
        scenario.slowCleaner() > 0 && cluster.random().nextInt(4) > 0 ? scenario.slowCleaner() : 1;
    addElection(twice ? cluster.random().nextInt(35) : cluster.random().nextInt(50, 65), first);
    steps.add(new Step(1, () -> configure(lagging)));
    addElection(8, first + 1);
    steps.add(new Step(5, () -> configure(Map.of(ENABLE, "true", LAG_MS, "0", LOCAL_BYTES, "1"))));
    schedule();
  }

  private void schedule() {
    if (steps.peek() instanceof Step step) {
      cluster
          .loop()
          .schedule(
              TimeUnit.SECONDS.toNanos(scenario.seconds()) * step.pausePercent / 100, step.action);
    }
  }

  private void onStepDone() {
    steps.remove();
    schedule();
  }

  private void disable() {
    facts.history(TieredTopic.LATE).onDisablingTiering();
    configure(Map.of(ENABLE, "false"));
  }

  private void addElection(int pausePercent, int leader) {
    List<Integer> replicas =
        IntStream.range(0, scenario.replicas())
            .mapToObj(i -> 1 + (leader - 1 + i) % scenario.nodes())
            .toList();
    steps.add(new Step(pausePercent, () -> send(AdminRequests.reassign(TOPIC, 0, replicas))));
    steps.add(new Step(2, () -> send(AdminRequests.elect(TOPIC, 0))));
  }

  private void send(ApiMessage request) {
    cluster.toAny(ApiKeys.forId(request.apiKey()), request, _ -> onStepDone());
  }

  /// Retries until it is acknowledged.
  private void configure(Map<String, String> settings) {
    cluster.toAny(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        AdminRequests.set(TOPIC, settings),
        answer -> {
          if (Requests.error(answer) == Errors.NONE) {
            timeline.tell("operator", "sets " + new TreeMap<>(settings) + " on " + TOPIC);
            onStepDone();
          } else {
            cluster.later(() -> configure(settings));
          }
        });
  }

  /// The remaining steps still run: the final checks expect the topic to be tiered.
  @Override
  public void stop() {}

  @Override
  public boolean isIdle() {
    return steps.isEmpty();
  }

  @Override
  public String toString() {
    return cluster.name() + ": " + steps.size() + " steps left";
  }
}
