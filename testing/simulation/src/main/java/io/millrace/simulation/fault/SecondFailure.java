package io.millrace.simulation.fault;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.application.Application;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.metadata.PartitionRegistration;

/// Impairs one of two replicas under load, for less than Kafka's timeouts, and crashes the other
/// one. Kafka would have kept both in sync, so the impaired replica must lead without an operator,
/// and have every acknowledged record. The replicas are on new brokers.
///
/// Half of the time, the other replica is two replicas in one zone, which fails as a whole.
final class SecondFailure extends TopicIncident {
  private static final long ELECTION_NANOS = 10 * SECOND;

  private final Procedure steps;
  private final List<Application> producers = new ArrayList<>();
  private Runnable impairment = () -> {};

  SecondFailure(Context context, Fault fault) {
    super(context, fault, "second");
    this.steps = new Procedure(this, topic);
  }

  @Override
  void begin() {
    exclusive = true;
    // Topics that clients create at their start must not get replicas on the new brokers.
    after(SECOND, () -> awaitCalm(this::plan));
  }

  /// Any other fault would be a third one.
  @Override
  boolean excludes(FaultKind kind) {
    return exclusive || super.excludes(kind);
  }

  @Override
  void heal() {
    impairment.run();
  }

  private void plan() {
    boolean zones = fault.detail() % 2 == 1 && !context.scenario().spansRegions();
    List<SimulatedNode> brokers = createOnNewBrokers(steps, zones ? 3 : 2);
    if (zones) {
      brokers.forEach(
          it -> it.configure(Map.of("broker.rack", it == brokers.getFirst() ? "eu/a" : "eu/b")));
    }
    steps.run(() -> producers.addAll(startProducers(PRODUCERS)));
    steps.pause(1, 3);
    steps.await("all replicas in sync", cluster::isWhole);
    steps.run(() -> impairAndCrash(brokers.getFirst(), brokers.subList(1, brokers.size())));
    steps.proceed();
  }

  private void impairAndCrash(SimulatedNode impaired, List<SimulatedNode> others) {
    String kind = pick(List.of("slow", "hanging", "frozen"));
    long nanos = random.nextLong(3 * SECOND, (kind.equals("frozen") ? 7 : 15) * SECOND);
    long untilNanos = world.nanos() + nanos;
    log(impaired.name() + " is " + kind);
    disturbClients(nanos + ELECTION_NANOS);
    switch (kind) {
      case "slow" -> impairment = () -> impaired.machine().disk().faults().slow(10_000, untilNanos);
      case "hanging" ->
          impairment = () -> impaired.machine().disk().faults().hang(ROOT, untilNanos);
      default -> context.disturbances().freeze(impaired, nanos);
    }
    impairment.run();
    after(nanos - SECOND / 2, () -> others.forEach(Incident::takeDown));
    after(nanos + ELECTION_NANOS, () -> recover(impaired));
  }

  private void recover(SimulatedNode survivor) {
    PartitionRegistration partition =
        Requests.present(
            Requests.present(cluster.image()).topics().getTopic(topic).partitions().get(0));
    if (partition.leader != survivor.id()) {
      throw new InvariantBroken(
          SecondFailure.class, survivor.name() + " does not lead " + topic + ": " + partition);
    }
    producers.forEach(Application::stop);
    steps.startAll();
    steps.await("acknowledgements", () -> producers.stream().allMatch(Application::isIdle));
    steps.run(this::produceAgain);
    steps.proceed();
  }
}
