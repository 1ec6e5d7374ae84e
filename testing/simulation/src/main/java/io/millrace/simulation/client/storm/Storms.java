package io.millrace.simulation.client.storm;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budgets;
import io.millrace.simulation.audit.AnsweredSoon;
import io.millrace.simulation.audit.OthersContinue;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.SimulatedClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.WriteCaching;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Durability;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Words;
import io.millrace.simulation.scenario.Workload;
import io.millrace.virtual.VirtualNode;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// Runs an [IdLeak] and random [Flood]s, and reports what another application sees to
/// [OthersContinue].
///
/// During a flood, each message takes its broker a hundred times longer than in production. So a
/// few thousand requests saturate it, and the run stays cheap.
public final class Storms implements SimulatedClient {
  public static final TopicPartition PARTITION = new TopicPartition("storms", 0);
  public static final long BUDGET_BYTES = 2 << 20;

  private static final long MS = 1_000_000;
  private static final long MESSAGE_NANOS = 500_000;
  private static final long BYTE_NANOS = 5;
  private static final int CONNECTIONS = 200;
  private static final long FLOOD_NANOS = 400 * MS;
  private static final long MAX_PAUSE_NANOS = 6_000 * MS;

  /// How long before a request all nodes must have been without faults. Traffic between nodes has
  /// priority, so a replica that catches up delays clients.
  private static final long RECOVERY_NANOS = 1_000 * MS;

  private final SimulatedCluster cluster;
  private final Scenario scenario;
  private final boolean neverSyncs;
  private final Timeline timeline;
  private final LongSupplier nanos;
  private final AnsweredSoon.Reach faultless;
  private final EventLoop loop;
  private final RandomGenerator random;
  private final ClusterClient offender;
  private final ClusterClient other;
  private final IdLeak leak;
  private long checkedWaits;
  private int created;
  private boolean stopped;

  public Storms(
      World machine,
      SimulatedCluster cluster,
      Program program,
      Timeline timeline,
      LongSupplier nanos,
      AnsweredSoon.Reach faultless) {
    this.cluster = cluster;
    this.scenario = program.scenario();
    this.neverSyncs =
        scenario.durability() == Durability.PAGE_CACHE
            && program.steps().stream()
                .noneMatch(it -> it.options().is("set", WriteCaching.SETTING + "=false"));
    this.timeline = timeline;
    this.nanos = nanos;
    this.faultless = faultless;
    loop = machine.loops().getLast();
    random = machine.entropy().stream("storms");
    offender = new ClusterClient(machine, loop, "offender", cluster.bootstrap());
    other = new ClusterClient(machine, loop, "checkout", cluster.bootstrap());
    leak =
        new IdLeak(
            offender, random.nextBoolean() ? CoordinatorType.GROUP : CoordinatorType.TRANSACTION);
  }

  @Override
  public void start() {
    loop.execute(() -> offender.awaitTopic(PARTITION.topic(), leak::run));
    scheduleFlood();
  }

  private void scheduleFlood() {
    loop.schedule(
        random.nextLong(RECOVERY_NANOS, MAX_PAUSE_NANOS),
        () ->
            offender.awaitTopic(
                PARTITION.topic(), () -> other.awaitTopic(PARTITION.topic(), this::connect)));
  }

  /// New connections from one address are one application until they send a request, so the other
  /// application connects before the flood.
  private void connect() {
    if (stopped) {
      return;
    }
    int broker = other.leader(PARTITION);
    if (offender.knows(broker) && broker <= cluster.nodes().size()) {
      other
          .broker(broker)
          .send(ApiKeys.METADATA, Requests.metadata(PARTITION.topic()), _ -> flood(broker));
    } else {
      scheduleFlood();
    }
  }

  private void flood(int broker) {
    Flood.Kind kind = randomKind();

    timeline.tell("offender", "a " + Words.of(kind) + " flood at broker " + broker);
    VirtualNode process = cluster.nodes().get(broker - 1).machine();
    process.setWorkTime(MESSAGE_NANOS, BYTE_NANOS);
    var flood = new Flood(kind, offender);
    flood.start(offender.broker(broker), CONNECTIONS);
    probe(broker, kind, nanos.getAsLong() + FLOOD_NANOS);
    loop.schedule(
        FLOOD_NANOS,
        () -> {
          flood.stop();
          process.setWorkTime(0, 0);
          scheduleFlood();
        });
  }

  private Flood.Kind randomKind() {
    Flood.Kind kind = Flood.Kind.values()[random.nextInt(Flood.Kind.values().length)];
    return isChecked(kind) ? kind : Flood.Kind.FETCH;
  }

  /// A write also waits for syncs and followers. Those can release all writes of a flood at once,
  /// and their responses take no turns.
  private boolean isChecked(Flood.Kind kind) {
    return kind != Flood.Kind.PRODUCE
        || (neverSyncs && !scenario.spansRegions() && cluster.faultLog().injections().isEmpty());
  }

  private void probe(int broker, Flood.Kind storm, long untilNanos) {
    long sentNanos = nanos.getAsLong();
    if (sentNanos >= untilNanos) {
      return;
    }
    Flood.Kind kind = randomKind();
    other
        .broker(broker)
        .send(
            kind.api(),
            kind.request(other),
            _ -> {
              if (!scenario.spansRegions()
                  && cluster.nodes().stream()
                      .allMatch(it -> faultless.isSound(it.id(), sentNanos - RECOVERY_NANOS))
                  && isChecked(kind)
                  && isChecked(storm)) {
                checkedWaits++;
                OthersContinue.checkWait(
                    broker, kind.api(), (nanos.getAsLong() - sentNanos) / MS, Words.of(storm));
              }
              loop.schedule(10 * MS, () -> probe(broker, storm, untilNanos));
            });
  }

  /// The cluster has recovered from all faults.
  @Override
  public void stop() {
    stopped = true;
    leak.stop();
    // While shards move, a broker cannot know which ones it will have to take over.
    boolean reserves =
        scenario.nodes() > 1
            && scenario.replicas() > 1
            && cluster.faultLog().injections().isEmpty()
            && !scenario.workloads().contains(Workload.OPERATOR);
    boolean hadGuest =
        cluster.faultLog().injections().stream().anyMatch(it -> it.kind() == FaultKind.MEMBERSHIP);
    int brokers = scenario.nodes() - (reserves ? 1 : 0) + (hadGuest ? 1 : 0);
    OthersContinue.checkAccepted(
        leak.acceptedBytes(), (long) (BUDGET_BYTES * Budgets.FAILOVER_FACTOR * brokers));
    loop.execute(() ->
        other.awaitTopic(
            PARTITION.topic(),
            () -> {
              create(CoordinatorType.GROUP, nanos.getAsLong());
              create(CoordinatorType.TRANSACTION, nanos.getAsLong());
            }));
  }

  private void create(CoordinatorType type, long sinceNanos) {
    // A short id could fit into what the offender's last one left. Replicated clusters have too
    // little space for a long one.
    String id = scenario.nodes() == 1 ? IdLeak.PADDING + "checkout" : "checkout";
    IdLeak.create(
        other,
        type,
        id,
        error -> {
          if (error == Errors.NONE) {
            created++;
          } else {
            OthersContinue.checkRefusal(Words.of(type), (nanos.getAsLong() - sinceNanos) / MS);
            other.later(() -> create(type, sinceNanos));
          }
        });
  }

  @Override
  public boolean isIdle() {
    return created == 2;
  }

  @Override
  public void addFigures(Map<String, Long> figures) {
    figures.put("requests beside floods", checkedWaits);
    figures.put("bytes of made-up ids", leak.acceptedBytes());
  }
}
