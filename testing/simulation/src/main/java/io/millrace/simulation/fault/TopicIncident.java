package io.millrace.simulation.fault;

import io.millrace.simulation.client.application.Application;
import io.millrace.simulation.client.application.TopicLoad;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.virtual.VirtualNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// An incident with its own topic and clients. It ends by reading back every acknowledged record.
abstract class TopicIncident extends Incident {
  static final int PRODUCERS = 3;

  final String topic;
  final TopicLoad load;

  /// Whether other faults may only cause delays for now.
  boolean exclusive;

  TopicIncident(Context context, Fault fault, String prefix) {
    super(context, fault);
    this.topic = prefix + "-" + target.name() + "-" + fault.number();
    this.load = new TopicLoad(topic, cluster.faultLog(), world::nanos);
  }

  final void createOn(Procedure steps, List<Integer> replicas) {
    steps.create(topic, 1);
    steps.configure(topic, Map.of("min.insync.replicas", "1", "min.insync.racks", "1"));
    steps.reassign(topic, 0, replicas);
    steps.pause(1, 3);
  }

  /// @return the brokers, in random order
  final List<SimulatedNode> createOnNewBrokers(Procedure steps, int count) {
    List<SimulatedNode> brokers = new ArrayList<>();
    while (brokers.size() < count) {
      SimulatedNode broker = cluster.addBroker();
      broker.machine().disk().enableCreationTimes();
      brokers.add(broker);
    }
    steps.startAll();
    createOn(steps, brokers.stream().map(SimulatedNode::id).toList());
    Collections.shuffle(brokers, random);
    return brokers;
  }

  final void produce(Procedure steps) {
    List<Application> producers = new ArrayList<>();
    steps.run(() -> producers.addAll(startProducers(PRODUCERS)));
    steps.pause(2, 6);
    steps.run(() -> producers.forEach(Application::stop));
    steps.await("acknowledgements", () -> producers.stream().allMatch(Application::isIdle));
  }

  final void produceAgain() {
    exclusive = false;
    List<Application> producers = startProducers(PRODUCERS);
    after(
        2 * SECOND,
        () -> {
          producers.forEach(Application::stop);
          await(
              "acknowledgements",
              () -> producers.stream().allMatch(Application::isIdle),
              this::audit);
        });
  }

  private void audit() {
    exclusive = true;
    awaitCalm(() -> {
      load.startReading(clientMachine(), cluster.bootstrap());
      await(
          "a complete read",
          load::isRead,
          () -> {
            load.check();
            clientMachine().kill();
            end();
          });
    });
  }

  final List<Application> startProducers(int count) {
    return Stream.generate(() -> load.startProducer(clientMachine(), cluster.bootstrap()))
        .limit(count)
        .toList();
  }

  final VirtualNode clientMachine() {
    return world.node(topic + "-clients");
  }

  @Override
  boolean excludes(FaultKind kind) {
    return (exclusive && !kind.onlyDelays()) || super.excludes(kind);
  }
}
