package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualWorld;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/// Requests that a broker forwards to the controller. The timers are the defaults.
public final class ForwardingScenes {

  private ForwardingScenes() {}

  /// The restarted broker has no connection for forwarding yet, and its first attempts time out.
  public static void aChangeWaitsForPausedControllers() {
    var c = new TrashCluster(6, Map.of(), Map.of());
    List<SimulatedNode> nodes = c.site.cluster.nodes();
    SimulatedNode broker = nodes.getLast();
    c.stop(broker.id());
    c.startStoppedNodes();
    nodes.subList(0, 5).forEach(voter -> voter.machine().pause(8 * SECOND));

    var response = c.site.send(broker, AdminRequests.delete("orders"));

    assertThat(Requests.error(response)).isEqualTo(Errors.NONE);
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
