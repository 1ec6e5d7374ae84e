package io.millrace.simulation.fault;

import io.millrace.metadata.recovery.QuorumRecovery;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// All voters but one are lost for a while. The operator recovers the quorum from the survivor, and
/// adds the others again when they return. Every acknowledged record must remain.
final class LostQuorum extends TopicIncident {
  LostQuorum(Context context, Fault fault) {
    super(context, fault, "recovered");
  }

  @Override
  void begin() {
    List<SimulatedNode> voters = cluster.nodes().subList(0, context.scenario().voters());
    SimulatedNode survivor = voters.get(fault.node() % voters.size());
    var steps = new Procedure(this, topic);
    steps.create(topic, 2);
    produce(steps);
    steps.run(() -> exclusive = true);
    steps.await("recovery from other faults", context.isCalm());
    steps.run(() -> {
      log("the quorum is recovered from " + survivor.name());
      cluster.nodes().forEach(Incident::takeDown);
      cluster.nodes().forEach(SimulatedNode::onRollback);
      survivor.beforeNextStart(_ -> recover(survivor));
      survivor.release();
    });
    steps.pause(1, 5);
    steps.run(() -> cluster.nodes().forEach(SimulatedNode::release));
    steps.await("all nodes", cluster::allReady);
    for (SimulatedNode voter : voters) {
      steps.request(
          () -> addVoter(voter),
          response ->
              ((AddRaftVoterResponseData) response).errorCode() == Errors.DUPLICATE_VOTER.code());
    }
    steps.confirmRestore();
    steps.startAll();
    steps.run(this::produceAgain);
    steps.proceed();
  }

  private static void recover(SimulatedNode node) throws IOException {
    var recovery = QuorumRecovery.inspect(node.machine(), node.formatRequest(), List.of());
    recovery.apply(recovery.presumedLostBrokers());
  }

  private ApiMessage addVoter(SimulatedNode node) {
    Uuid directory = Uuid.fromString(node.directoryId());
    return AdminRequests.addVoter(
            node.id(), directory, node.name(), SimulatedCluster.CONTROLLER_PORT)
        .setClusterId(cluster.clusterId())
        .setTimeoutMs(5_000);
  }
}
