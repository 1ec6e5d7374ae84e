package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.credential.CertificateStatus;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.replica.ReplicaPlan;
import io.millrace.admin.report.ShareRetry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.runtime.Invariant;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.cluster.NoHandlerFails;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Calls every registered management operation on three nodes under load: while all are healthy,
/// with one frozen, with one dead, and without a quorum.
@ExtendWith(InRunLoader.class)
public class ManagementTest {

  private static final int NODES = 3;

  /// For the operations that have required parameters.
  public static final Map<String, String> PARAMETERS =
      Map.of(
          "change",
          "action=delete-topic&name=orders",
          "acl-check",
          "principal=User:alice&operation=read&type=topic&name=orders",
          "certificates/revoke",
          "serial=0A1B&issuer=CN%3Dca",
          "users/disconnect",
          "user=alice",
          "limits/set",
          "prefix=orders.&max_partitions=100",
          "rebalances",
          "group=billing",
          "share-retry",
          "group=billing",
          "topic-traffic",
          "topic=orders",
          "replication-factor",
          "topic=orders&factor=3",
          "backup/restore",
          ApiJson.write(
              new RecoveryOperations.RestoreRequest(
                  "", BackupContents.of(List.of()), null, List.of())));

  private final List<String> transcript = new ArrayList<>();
  private SteadyCluster stage;
  private SimulatedCluster cluster;
  private VirtualNode machine;
  private ManagementCaller caller;

  @Test
  void everyOperationRespondsWhenTheCoordinatorOfChangesFails() {
    assertThat(run(3))
        .anyMatch(line -> line.contains("\"unavailable\":{\"1\":\"the broker is fenced\"}"));
  }

  @Test
  void responsesAreReproducible() {
    assertThat(run(1)).isNotEmpty().isEqualTo(new ManagementTest().run(1));
  }

  /// @param seed also selects the node that fails first
  /// @return each operation's path and response
  private List<String> run(int seed) {
    int first = seed % NODES;
    stage = new SteadyCluster(seed, NODES, Map.of());
    cluster = stage.cluster;
    machine = stage.world.node("operator");
    caller = new ManagementCaller(stage, machine);
    cluster.startAll();
    stage.await("the cluster forms", cluster::allReady);
    stage.serve(NODES, 1_000);
    changeRunsOnce();
    commitOffsets();
    for (SimulatedNode node : cluster.nodes()) {
      callEveryOperation(node.id(), Set.of());
      HealthReport health = health(node.id());
      expect(
          health.strictlyHealthy() && health.skipped().isEmpty(),
          "all checks run and pass",
          health);
      expect(
          health.problems().stream()
              .anyMatch(it -> it.kind().equals("exposure") && it.brokers().size() == NODES),
          "the listeners without authentication are reported",
          health);
    }
    int survivor = cluster.nodes().get((first + 1) % NODES).id();
    freeze(cluster.nodes().get(first), survivor);
    kill(cluster.nodes().get(first), survivor);
    loseQuorum(cluster.nodes().get((first + 2) % NODES), survivor);
    NoHandlerFails.check(cluster.nodes());
    return transcript;
  }

  /// Running the first change again would fail, since the second has overtaken it.
  private void changeRunsOnce() {
    createUnreplicated("growing");
    raise(2, "a", 2, Errors.NONE);
    raise(3, "b", 3, Errors.NONE);
    cluster.nodes().forEach(node -> raise(node.id(), "a", 2, Errors.NONE));
    raise(3, "c", 2, Errors.INVALID_REPLICATION_FACTOR);
    raise(3, "a", 3, Errors.DUPLICATE_RESOURCE);
    stage.await(
        "the new replicas are in sync",
        () -> cluster.moving() == 0 && cluster.fewestInSync() == NODES);
  }

  private void raise(int broker, String id, int factor, Errors expected) {
    Errors result =
        caller.apply(broker, ReplicaPlan.OPERATION, id, new ReplicaPlan.Request("growing", factor));
    expect(result == expected, "change " + id + " ends with " + expected, result);
  }

  private void freeze(SimulatedNode victim, int survivor) {
    victim.machine().pause(15 * SECOND);
    callEveryOperation(survivor, Set.of(victim.id()));
    stage.world.runFor(15 * SECOND);
    stage.await("the cluster recovers", cluster::isWhole);
  }

  private void kill(SimulatedNode victim, int survivor) {
    victim.kill();
    stage.world.runFor(5 * SECOND);
    callEveryOperation(survivor, Set.of(victim.id()));
    List<String> kinds = problemKinds(survivor);
    expect(
        kinds.contains("broker_away") && !kinds.contains("no_controller"),
        "only a broker is missing",
        kinds);
    LagReport lag = caller.read(survivor, LagReport.OPERATION, new LagReport.Request(List.of()));
    expect(
        !lag.complete()
            && lag.groups().getFirst().lag() == null
            && lag.unavailable().containsKey(victim.id()),
        "lag without a leader is unknown",
        lag);
    raise(survivor, "b", 3, Errors.NONE);
  }

  private void loseQuorum(SimulatedNode victim, int survivor) {
    victim.kill();
    stage.world.runFor(10 * SECOND);
    callEveryOperation(
        survivor,
        cluster.nodes().stream()
            .map(SimulatedNode::id)
            .filter(id -> id != survivor)
            .collect(Collectors.toSet()));
    List<String> kinds = problemKinds(survivor);
    expect(kinds.contains("no_controller"), "the lost quorum is reported", kinds);
  }

  /// The public operations call the internal ones.
  private void callEveryOperation(int broker, Set<Integer> down) {
    NodeAssembly node =
        Invariant.present(cluster.nodes().get(broker - 1).assembly(), "a running node");
    for (Operation<?, ?> operation : node.operations().registry().operations()) {
      if (operation.kind() != Operation.Kind.INTERNAL
          && !needsLink(operation)
          && !needsTrashEntry(operation)
          // It refuses to plan without the reports of all running brokers.
          && (down.isEmpty() || !operation.equals(ShareRetry.OPERATION))
          && call(broker, operation) instanceof ClusterReport<?> report
          // Without TLS, no node is asked.
          && !operation.equals(CertificateStatus.OPERATION)) {
        expect(
            report.unavailable().keySet().equals(down)
                && report.brokers().size() == NODES - down.size(),
            operation.name() + " lacks exactly the brokers " + down,
            report);
      }
    }
  }

  private static boolean needsTrashEntry(Operation<?, ?> operation) {
    return operation.equals(TrashOperations.RESTORE) || operation.equals(TrashOperations.PURGE);
  }

  /// These need a second cluster.
  private static boolean needsLink(Operation<?, ?> operation) {
    return operation.request() == LinkName.class || operation.request() == LinkSpec.class;
  }

  private <Q> Object call(int broker, Operation<Q, ?> operation) {
    Object response =
        caller.read(
            broker,
            operation,
            RequestParser.parse(
                operation.request(), PARAMETERS.getOrDefault(operation.name(), "")));
    transcript.add(operation.path() + " " + ApiJson.write(response));
    return response;
  }

  private HealthReport health(int broker) {
    return caller.read(broker, HealthReport.OPERATION, new NoParameters());
  }

  private List<String> problemKinds(int broker) {
    return health(broker).problems().stream().map(HealthReport.Entry::kind).toList();
  }

  private void createUnreplicated(String name) {
    TopicSetUp topic = new TopicSetUp(machine, cluster.bootstrap(), name, NODES, 1);
    topic.start();
    stage.await("topic " + name, topic::isDone);
    stage.world.runFor(SECOND);
  }

  private static void expect(boolean holds, String expectation, Object actual) {
    assertThat(holds).as("%s: %s", expectation, actual).isTrue();
  }

  /// Commits in a topic without replication, so that each broker is the only source of some lag.
  private void commitOffsets() {
    createUnreplicated("single");
    var topic =
        new OffsetCommitRequestData.OffsetCommitRequestTopic()
            .setName("single")
            .setTopicId(
                Invariant.present(cluster.image(), "image").topics().getTopic("single").id());
    for (int i = 0; i < NODES; i++) {
      topic
          .partitions()
          .add(new OffsetCommitRequestData.OffsetCommitRequestPartition().setPartitionIndex(i));
    }
    caller.send(1, new FindCoordinatorRequestData().setCoordinatorKeys(List.of("billing")));
    stage.world.runFor(2 * SECOND);
    // Only the coordinator accepts it.
    cluster
        .nodes()
        .forEach(node ->
            caller.send(
                node.id(),
                new OffsetCommitRequestData().setGroupId("billing").setTopics(List.of(topic))));
    for (SimulatedNode node : cluster.nodes()) {
      LagReport lag =
          caller.read(node.id(), LagReport.OPERATION, new LagReport.Request(List.of("billing")));
      expect(
          lag.complete() && lag.groups().getFirst().partitions().size() == NODES,
          "every broker knows the lag",
          lag);
    }
  }
}
