package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.SteadyCluster.TOPIC;
import static org.apache.kafka.common.internals.Topic.GROUP_METADATA_TOPIC_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.WireClient;
import io.millrace.simulation.client.group.GroupMember;
import io.millrace.simulation.client.group.Membership;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;

/// A group's coordinator loses contact with the other two regions, while the only member still
/// reaches it. The member commits nothing. The timers are the defaults.
public final class IsolatedCoordinatorScenes {
  private static final String GROUP = "readers";
  private static final int SESSION_MS = 45_000;

  private final SteadyCluster stage =
      new SteadyCluster(1, "nodes=3 regions=3 workloads=background", Map.of()).start();
  private final Set<Membership> memberships = new HashSet<>();
  private final ClusterClient client;
  private final GroupMember member;

  private IsolatedCoordinatorScenes(boolean classic) {
    VirtualNode machine = stage.makeTopic(1);
    client =
        new ClusterClient(
            machine, machine.loops().getFirst(), "consumer", stage.cluster.bootstrap());
    member = new GroupMember(client, GROUP, TOPIC, classic, SESSION_MS, new Memberships());
    member.join();
    stage.await("the assignment", () -> !memberships.isEmpty());
    run(10);
  }

  /// Clients do not retry when they leave, so a disconnect or a refused write would cost the group
  /// a session timeout.
  public static void aMemberLeavesWhileTheOtherNodesPause() {
    for (boolean classic : List.of(true, false)) {
      for (int leaveAfter : new int[] {6, 18}) {
        var scene = new IsolatedCoordinatorScenes(classic);
        scene.otherNodes().forEach(node -> node.machine().pause(20 * SECOND));
        scene.run(leaveAfter);

        scene.member.leave(() -> {});
        scene.run(25 - leaveAfter);

        assertThat(scene.groupState()).isEqualTo("Empty");
      }
    }
  }

  /// A member looks for its coordinator after a failed commit, and no other broker would respond.
  public static void aMemberKeepsItsOtherConnectionWhileTheOtherNodesPause() {
    var scene = new IsolatedCoordinatorScenes(false);
    VirtualNode machine = scene.stage.world.node(SimulatedCluster.CLIENTS);
    String address = scene.coordinator().name() + ":" + SimulatedCluster.BROKER_PORT;
    var loop = machine.loops().getFirst();
    WireClient ofMember = new ClusterClient(machine, loop, "consumer", List.of(address)).any();
    WireClient ofOther = new ClusterClient(machine, loop, "other", List.of(address)).any();
    var request = new FindCoordinatorRequestData().setCoordinatorKeys(List.of(GROUP));
    Set<WireClient> disconnected = new HashSet<>();
    scene.otherNodes().forEach(node -> node.machine().pause(20 * SECOND));

    for (int second = 0; second < 18; second++) {
      for (WireClient connection : List.of(ofMember, ofOther)) {
        loop.execute(() ->
            connection.send(
                ApiKeys.FIND_COORDINATOR,
                request,
                response -> {
                  if (response == null) {
                    disconnected.add(connection);
                  }
                }));
      }
      scene.run(1);
    }

    assertThat(disconnected).containsExactly(ofOther);
  }

  public static void aMemberFindsTheNewCoordinatorBeforeItsSessionExpires() {
    var scene = new IsolatedCoordinatorScenes(true);
    SimulatedNode isolated = scene.coordinator();
    scene
        .otherNodes()
        .forEach(node -> scene.stage.world.network().cut(isolated.name(), node.name()));

    scene.run(90);

    assertThat(scene.coordinator()).isNotSameAs(isolated);
    assertThat(scene.groupState()).isEqualTo("Stable");
    assertThat(scene.memberships).hasSize(1);
  }

  private SimulatedNode coordinator() {
    var topics = Objects.requireNonNull(stage.cluster.image()).topics();
    var partitions = topics.getTopic(GROUP_METADATA_TOPIC_NAME).partitions();
    int leader = partitions.get(Utils.abs(GROUP.hashCode()) % partitions.size()).leader;
    return stage.cluster.nodes().get(leader - 1);
  }

  private List<SimulatedNode> otherNodes() {
    SimulatedNode coordinator = coordinator();
    return stage.cluster.nodes().stream().filter(node -> node != coordinator).toList();
  }

  private String groupState() {
    var response =
        client.broker(coordinator().id()).call(new ListGroupsRequestData(), stage::await);
    return ((ListGroupsResponseData) response).groups().getFirst().groupState();
  }

  private void run(int seconds) {
    stage.world.runFor(seconds * SECOND);
  }

  private final class Memberships implements GroupMember.Listener {
    @Override
    public void onAssignment(Membership membership, Set<Integer> partitions) {
      if (!partitions.isEmpty()) {
        memberships.add(membership);
      }
    }

    @Override
    public boolean isRevoking() {
      return false;
    }
  }
}
