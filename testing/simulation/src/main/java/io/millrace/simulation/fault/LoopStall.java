package io.millrace.simulation.fault;

import io.millrace.replication.partition.Partition;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.rewrite.StallPoints;
import io.millrace.simulation.scenario.Fault;
import io.millrace.virtual.Link;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// Suspends the next loop of the target that reaches one of the [StallPoints].
///
/// A stall matters only if state changes meanwhile. So the target often loses its links for a
/// moment, and its partitions move to another leader and back. Such a stall ends before the client
/// times out, so that the response counts.
final class LoopStall extends Incident {
  private final Runnable listener = this::onStallPoint;
  private boolean stalled;

  LoopStall(Context context, Fault fault) {
    super(context, fault);
  }

  @Override
  void begin() {
    StallPoints.add(listener);
    after(
        SECOND,
        () -> {
          StallPoints.remove(listener);
          if (!stalled) {
            end();
          }
        });
  }

  private void onStallPoint() {
    if (!target.machine().equals(world.running()) || !world.canStall()) {
      return;
    }
    StallPoints.remove(listener);
    stalled = true;
    boolean moves = random.nextInt(4) > 0;
    long nanos = SECOND + (moves ? fault.lastsNanos() % SECOND : fault.lastsNanos());
    log("a loop of " + target.name() + " stalls");
    disturbClients(nanos);
    if (moves) {
      cutLinks(nanos / 4);
      moveLeadership(nanos / 2);
    }
    after(nanos, this::end);
    world.stall(nanos);
  }

  private void cutLinks(long nanos) {
    for (SimulatedNode other : others()) {
      Link link = world.network().link(target.name(), other.name());
      link.cut();
      after(nanos, link::heal);
    }
  }

  private void moveLeadership(long nanos) {
    World machine = context.clients();
    ClusterClient admin =
        new ClusterClient(
            machine,
            machine.loops().getFirst(),
            "stall-" + fault.number(),
            others().stream().map(cluster::address).toList());
    MetadataImage image = Objects.requireNonNull(cluster.image());
    for (Partition partition : Objects.requireNonNull(target.assembly()).hosted().partitions()) {
      PartitionRegistration state =
          image.topics().getPartition(partition.id().topicId(), partition.id().partition());
      if (state != null
          && state.leader == target.id()
          && state.addingReplicas.length + state.removingReplicas.length == 0) {
        List<Integer> replicas = new ArrayList<>(Replicas.toList(state.replicas));
        Collections.rotate(replicas, -replicas.indexOf(target.id()));
        admin.loop().execute(() -> elect(admin, partition.topicPartition(), replicas.reversed()));
        admin.loop().schedule(nanos, () -> elect(admin, partition.topicPartition(), replicas));
      }
    }
  }

  private static void elect(ClusterClient admin, TopicPartition id, List<Integer> replicas) {
    admin.toAny(
        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
        AdminRequests.reassign(id.topic(), id.partition(), replicas),
        _ ->
            admin.toAny(
                ApiKeys.ELECT_LEADERS, AdminRequests.elect(id.topic(), id.partition()), _ -> {}));
  }
}
