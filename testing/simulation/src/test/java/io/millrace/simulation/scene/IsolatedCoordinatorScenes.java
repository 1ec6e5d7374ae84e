package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.apache.kafka.common.internals.Topic.GROUP_METADATA_TOPIC_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.client.ClusterClient;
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
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.utils.Utils;

/// A group's coordinator loses contact with all other nodes, while the only member still reaches
/// it. The member commits nothing. The timers are the defaults.
public final class IsolatedCoordinatorScenes {
  private static final String GROUP = "readers";
  private static final int SESSION_MS = 45_000;

  private final TrashCluster c = new TrashCluster(3, Map.of(), Map.of());
  private final Set<Membership> memberships = new HashSet<>();
  private final GroupMember member;

  private IsolatedCoordinatorScenes() {
    VirtualNode machine = c.clusters.world.node("consumer");
    List<String> bootstrap =
        c.site.cluster.nodes().stream()
            .map(node -> node.name() + ":" + SimulatedCluster.BROKER_PORT)
            .toList();
    var client = new ClusterClient(machine, machine.loops().getFirst(), "consumer", bootstrap);
    member =
        new GroupMember(
            client, GROUP, TrashCluster.ORDERS.topic(), true, SESSION_MS, new Memberships());
    member.join();
    c.clusters.await("the assignment", () -> !memberships.isEmpty());
  }

  /// Clients do not retry LeaveGroup, so a disconnect would cost the group a session timeout.
  public static void aMemberLeavesWhileTheOtherNodesPause() {
    for (int leaveAfter : new int[] {4, 18}) {
      var scene = new IsolatedCoordinatorScenes();
      scene.otherNodes().forEach(node -> node.machine().pause(20 * SECOND));
      scene.c.run(leaveAfter);

      scene.member.leave(() -> {});
      scene.c.run(25 - leaveAfter);

      assertThat(scene.groupState()).isEqualTo("Empty");
    }
  }

  public static void aMemberFindsTheNewCoordinatorBeforeItsSessionExpires() {
    var scene = new IsolatedCoordinatorScenes();
    SimulatedNode isolated = scene.coordinator();
    scene
        .otherNodes()
        .forEach(node -> scene.c.clusters.world.network().cut(isolated.name(), node.name()));

    scene.c.run(90);

    assertThat(scene.coordinator()).isNotSameAs(isolated);
    assertThat(scene.groupState()).isEqualTo("Stable");
    assertThat(scene.memberships).hasSize(1);
  }

  private SimulatedNode coordinator() {
    var topics = Objects.requireNonNull(c.site.cluster.image()).topics();
    int partitions = topics.getTopic(GROUP_METADATA_TOPIC_NAME).partitions().size();
    return c.site.leader(
        new TopicPartition(GROUP_METADATA_TOPIC_NAME, Utils.abs(GROUP.hashCode()) % partitions));
  }

  private List<SimulatedNode> otherNodes() {
    SimulatedNode coordinator = coordinator();
    return c.site.cluster.nodes().stream().filter(node -> node != coordinator).toList();
  }

  private String groupState() {
    var listed = (ListGroupsResponseData) c.site.send(coordinator(), new ListGroupsRequestData());
    return listed.groups().getFirst().groupState();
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
