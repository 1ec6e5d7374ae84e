package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/// Requests that a broker forwards to the controller. The timers are the defaults.
public final class ForwardingScenes {

  private ForwardingScenes() {}

  /// The restarted broker has no connection for forwarding yet, and its first attempts time out.
  /// The pause outlasts `request.timeout.ms`.
  public static void aChangeWaitsForPausedControllers() {
    var c = new TrashCluster(6, Map.of(), Map.of());
    List<SimulatedNode> nodes = c.site.cluster.nodes();
    SimulatedNode broker = nodes.getLast();
    c.stop(broker.id());
    c.startStoppedNodes();
    nodes.subList(0, 5).forEach(voter -> voter.machine().pause(40 * SECOND));
    VirtualNode machine = c.clusters.world.node("admin");
    var address = List.of(broker.name() + ":" + SimulatedCluster.BROKER_PORT);
    var client = new ClusterClient(machine, machine.loops().getFirst(), "admin", address, 60_000);

    var response = client.any().call(AdminRequests.delete("orders"), c.clusters::await);

    assertThat(Requests.error(response)).isEqualTo(Errors.NONE);
  }

  /// The response waits for the broker's metadata, which arrives after its leaderships have moved.
  public static void aStoppingBrokerRespondsToAChangeInFlight() {
    var pair = new ReplicaPair(1);
    VirtualWorld world = pair.clusters.world;
    Path metadata = SimulatedNode.METADATA_DIRECTORY.resolve("__cluster_metadata-0");
    pair.first.machine().disk().faults().hang(metadata, world.nanos() + SECOND * 3 / 4);
    world.after(SECOND / 50, pair.first::stop);

    var response = pair.site.send(pair.first, AdminRequests.delete("orders"));

    assertThat(Requests.error(response)).isEqualTo(Errors.NONE);
    pair.clusters.await("the stop", () -> !pair.first.isUp());
  }

  /// A peer reports the broker as fenced. After a disconnect, the client would repeat its request,
  /// and learn that the topic does not exist.
  public static void aFencedBrokerDoesNotDisconnectAChangeInFlight() {
    var c = new TrashCluster(7, Map.of(), Map.of());
    VirtualWorld world = c.clusters.world;
    List<SimulatedNode> nodes = c.site.cluster.nodes();
    SimulatedNode broker = nodes.getLast();
    nodes.subList(0, 5).forEach(voter -> world.network().cut(broker.name(), voter.name()));
    world.after(12 * SECOND, world.network()::heal);

    var response = c.site.send(broker, AdminRequests.delete("orders"));

    assertThat(Requests.error(response)).isEqualTo(Errors.NONE);
  }
}
