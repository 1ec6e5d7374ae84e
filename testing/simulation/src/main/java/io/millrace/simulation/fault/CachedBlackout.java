package io.millrace.simulation.fault;

import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.cluster.WriteCaching;
import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// All nodes and the producers lose power during transactions on a topic with `write.caching`. Any
/// part of its unsynced records and markers may be lost.
///
/// Rule: no transaction of that topic stays open for much longer than its timeout.
final class CachedBlackout extends TopicIncident {
  static final String PREFIX = "cached";

  private static final int PARTITIONS = 6;

  /// The producers' timeout is 6 s.
  private static final long OPEN_NANOS = 20 * SECOND;

  private final Procedure steps;
  private long calmNanos;

  CachedBlackout(Context context, Fault fault) {
    super(context, fault, PREFIX);
    this.steps = new Procedure(this, topic);
  }

  @Override
  void begin() {
    steps.create(topic, PARTITIONS);
    steps.configure(topic, Map.of(WriteCaching.SETTING, "true"));
    steps.run(() -> load.startTransactions(clientMachine(), cluster.bootstrap()));
    steps.await("a commit", load::hasCommitted);
    steps.pause(0, 2);
    steps.await("recovery from other faults", context.isCalm());
    steps.run(this::cutPower);
    steps.pause(0, 2);
    steps.startAll();
    steps.run(() -> calmNanos = world.nanos());
    steps.await("the end of all transactions", this::haveTransactionsEnded);
    steps.change(() -> AdminRequests.delete(topic), it -> it.topics().getTopic(topic) == null);
    steps.run(this::end);
    steps.proceed();
  }

  @Override
  boolean excludes(FaultKind kind) {
    return true;
  }

  private void cutPower() {
    log("all nodes lose power, and unsynced records of " + topic);
    clientMachine().kill();
    IntStream.range(0, PARTITIONS)
        .forEach(index -> cluster.faultLog().onUncleanElection(new TopicPartition(topic, index)));
    for (SimulatedNode node : cluster.nodes()) {
      cluster.writeCaching().writeBack(node, topic);
      node.hold();
      node.powerOff();
    }
  }

  private boolean haveTransactionsEnded() {
    List<TopicPartition> open =
        cluster.nodes().stream()
            .flatMap(node -> Stream.ofNullable(node.assembly()))
            .map(NodeAssembly::hosted)
            .flatMap(table -> table.partitions().stream())
            .filter(it -> it.topicPartition().topic().equals(topic))
            .filter(it -> it.status().lastStableOffset() < it.logEndOffset())
            .map(Partition::topicPartition)
            .distinct()
            .toList();
    if (!open.isEmpty() && world.nanos() > calmNanos + OPEN_NANOS) {
      throw new InvariantBroken(CachedBlackout.class, "transactions hang in " + open);
    }
    return open.isEmpty();
  }
}
