package io.millrace.simulation.fault;

import io.millrace.runtime.virtual.VirtualNode;
import io.millrace.simulation.audit.AcknowledgedStays;
import io.millrace.simulation.audit.Acts;
import io.millrace.simulation.audit.DeletionStays;
import io.millrace.simulation.audit.Ledger;
import io.millrace.simulation.audit.StoredOnceInOrder;
import io.millrace.simulation.client.producer.ProducerClient;
import io.millrace.simulation.client.producer.ProducerSettings;
import io.millrace.simulation.client.reader.ReaderClient;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;

/// An incident with its own topic and clients. It ends by reading back every acknowledged record.
abstract class TopicIncident extends Incident {
  static final int PRODUCERS = 3;

  final String topic;
  final Ledger ledger;

  /// Whether other faults may only cause delays for now.
  boolean exclusive;

  TopicIncident(Context context, Fault fault, String prefix) {
    super(context, fault);
    this.topic = prefix + "-" + target.name() + "-" + fault.number();
    this.ledger = new Ledger(new DeletionStays(_ -> Integer.MAX_VALUE), new Acts(world::nanos));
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

  final void produce(Procedure steps, String phase) {
    List<ProducerClient> producers = new ArrayList<>();
    steps.run(() -> producers.addAll(startProducers(phase, PRODUCERS)));
    steps.pause(2, 6);
    steps.run(() -> producers.forEach(ProducerClient::stop));
    steps.await("acknowledgements", () -> producers.stream().allMatch(ProducerClient::isIdle));
  }

  final void produceAgain() {
    exclusive = false;
    List<ProducerClient> producers = startProducers("after", PRODUCERS);
    after(
        2 * SECOND,
        () -> {
          producers.forEach(ProducerClient::stop);
          await(
              "acknowledgements",
              () -> producers.stream().allMatch(ProducerClient::isIdle),
              this::audit);
        });
  }

  private void audit() {
    exclusive = true;
    ReaderClient auditor =
        new ReaderClient(
            clientMachine(),
            cluster.bootstrap(),
            Ledger.AUDITOR,
            topic,
            ledger,
            () -> false,
            IsolationLevel.READ_UNCOMMITTED);
    awaitCalm(() -> {
      auditor.start();
      await(
          "a complete read",
          auditor::isAtEnd,
          () -> {
            AcknowledgedStays.check(ledger);
            StoredOnceInOrder.check(ledger);
            clientMachine().kill();
            end();
          });
    });
  }

  final List<ProducerClient> startProducers(String phase, int count) {
    List<ProducerClient> producers =
        IntStream.range(0, count)
            .mapToObj(i ->
                new ProducerClient(
                    clientMachine(),
                    cluster.bootstrap(),
                    phase + i,
                    topic,
                    ProducerSettings.exactlyOnce(),
                    ledger))
            .toList();
    producers.forEach(ProducerClient::start);
    return producers;
  }

  final VirtualNode clientMachine() {
    return world.node(topic + "-clients");
  }

  @Override
  boolean excludes(FaultKind kind) {
    return (exclusive && !kind.onlyDelays()) || super.excludes(kind);
  }
}
