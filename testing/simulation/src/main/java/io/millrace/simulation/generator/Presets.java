package io.millrace.simulation.generator;

import static io.millrace.simulation.program.Step.MS;

import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.program.Variant;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Workload;
import java.util.ArrayList;
import java.util.List;

/// The programs that the names of workloads stand for. They run in the first cluster, beside the
/// shared topics, and no link mirrors their topics.
public final class Presets {
  public static final String ORDERS = "orders";
  private static final String TRANSFERS = "transfers";
  private static final int PARTITIONS = 4;

  /// Above those of any program's own steps.
  private static final int FIRST_STEP_ID = 1_000_000;

  /// About half of what the producers of `idempotent` write to a partition.
  private static final int TRIMMED_PER_SECOND = 8;

  private Presets() {}

  public static Program of(long seed, Scenario scenario) {
    var random = new Choices(seed, scenario, "presets");
    List<Program.Client> clients =
        scenario.workloads().stream().flatMap(it -> clients(it, random).stream()).toList();
    List<Program.SharedTopic> topics = new ArrayList<>();
    // In a large cluster, every broker leads a partition.
    topics.add(
        new Program.SharedTopic(
            ORDERS, scenario.nodes() > scenario.voters() ? scenario.nodes() : PARTITIONS));
    if (scenario.workloads().contains(Workload.TRANSACTIONS)) {
      topics.add(new Program.SharedTopic(TRANSFERS, PARTITIONS));
    }
    if (scenario.workloads().contains(Workload.QUEUE)) {
      topics.add(new Program.SharedTopic(ShareRequests.JOBS, ShareRequests.PARTITIONS));
    }
    return Program.of("", topics, clients)
        .withScenario(scenario.withTopology(Topology.SINGLE))
        .withSteps(
            scenario.workloads().contains(Workload.DELETE_RECORDS)
                ? trims(scenario, random)
                : List.of());
  }

  private static List<Program.Client> clients(Workload workload, Choices random) {
    return switch (workload) {
      case IDEMPOTENT ->
          List.of(new Program.Client(ClientKind.IDEMPOTENT, ORDERS, Variant.PIPELINED));
      case AT_LEAST_ONCE ->
          List.of(new Program.Client(ClientKind.PLAIN, ORDERS, Variant.PIPELINED));
      case UNSAFE ->
          List.of(
              new Program.Client(ClientKind.PLAIN, ORDERS, Variant.ACKS_ONE_RETRIED),
              new Program.Client(ClientKind.PLAIN, ORDERS, Variant.ACKS_ZERO));
      case QUOTAS -> List.of(new Program.Client(ClientKind.IDEMPOTENT, ORDERS, Variant.LIMITED));
      case CLASSIC_GROUP ->
          List.of(new Program.Client(ClientKind.CONSUMER, ORDERS, Variant.CLASSIC_GROUP));
      case CONSUMER_GROUP ->
          List.of(new Program.Client(ClientKind.CONSUMER, ORDERS, Variant.CONSUMER_GROUP));
      case TRANSACTIONS ->
          List.of(
              new Program.Client(ClientKind.TRANSACTIONAL, TRANSFERS, Variant.CRASHING),
              new Program.Client(ClientKind.OLD_TRANSACTIONAL, TRANSFERS, Variant.CRASHING),
              new Program.Client(ClientKind.IDEMPOTENT, TRANSFERS),
              new Program.Client(ClientKind.CONSUMER, TRANSFERS),
              new Program.Client(
                  ClientKind.COPIER,
                  TRANSFERS,
                  random.oneIn(2) ? Variant.CLASSIC_GROUP : Variant.CONSUMER_GROUP));
      // With acks=1 the log often ends above the high watermark.
      case QUEUE ->
          List.of(
              new Program.Client(ClientKind.PLAIN, ShareRequests.JOBS, Variant.ACKS_ONE),
              new Program.Client(ClientKind.TRANSACTIONAL, ShareRequests.JOBS));
      case READER,
          ADMIN,
          DELETE_RECORDS,
          HOSTILE,
          STRANGER,
          TIERED,
          STORMS,
          MIXED,
          OPERATOR,
          BACKGROUND ->
          List.of();
    };
  }

  private static List<Step> trims(Scenario scenario, Choices random) {
    List<Step> steps = new ArrayList<>();
    for (long ms = 1_000; ms < scenario.seconds() * 1_000L; ms += random.between(300, 900)) {
      String options =
          "topic="
              + ORDERS
              + " partition="
              + random.between(0, PARTITIONS - 1)
              + " offset="
              + ms * TRIMMED_PER_SECOND / 1_000;
      steps.add(
          new Step(
              FIRST_STEP_ID + steps.size(),
              ms * MS,
              Topology.ORIGIN,
              "delete-records",
              Options.parse(options)));
    }
    return steps;
  }
}
