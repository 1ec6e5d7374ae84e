package io.millrace.simulation.identity;

import static io.millrace.simulation.identity.Machines.ALL;
import static io.millrace.simulation.identity.Machines.METADATA;
import static io.millrace.simulation.identity.Machines.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.identity.Machines.Machine;
import java.util.List;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// A node's disk, started at another address.
public final class CopyScenes {
  private CopyScenes() {}

  /// The quorum's leader, its followers and a broker.
  public static void aCopyOfARunningNodeIsRefused() {
    for (boolean staticVoters : new boolean[] {true, false}) {
      var cluster = new Machines(3, 4, staticVoters);
      cluster.createTopic("orders", 4);
      MetadataImage before = cluster.node(1).image();
      for (Machine original : cluster.nodes) {
        Machine copy = copyOf(cluster, original);
        assertThat(copy.refusal()).contains("already running at " + original.host, copy.host);
      }
      for (Machine node : cluster.nodes) {
        assertThat(node.failure).isNull();
        assertThat(node.image().cluster()).isEqualTo(before.cluster());
        assertThat(node.image().topics()).isEqualTo(before.topics());
        assertThat(node.image().highestOffsetAndEpoch().epoch())
            .isEqualTo(before.highestOffsetAndEpoch().epoch());
      }
    }
  }

  public static void aCopyWithOnlyTheDataDiskStaysOut() {
    var cluster = new Machines(1, 2, true);
    MetadataImage before = cluster.node(1).image();
    Machine copy = copyOf(cluster, cluster.node(2));
    copy.erase(METADATA);
    copy.start();
    cluster.world.runFor(10 * SECOND);
    assertThat(copy.ready).isFalse();
    assertThat(cluster.node(1).image().cluster()).isEqualTo(before.cluster());
  }

  public static void aPausedOriginalDisplacesItsCopy() {
    var cluster = new Machines(1, 2, true);
    Machine copy = copyOf(cluster, cluster.node(2));
    cluster.world.node("n2").pause(6 * SECOND);
    cluster.start(List.of(copy));
    cluster.world.runFor(15 * SECOND);
    assertThat(copy.failure).contains("already running at n2");
    BrokerRegistration registered = cluster.node(1).image().cluster().broker(2);
    assertThat(registered.listeners().get("PLAINTEXT").host()).isEqualTo("n2");
    assertThat(registered.fenced()).isFalse();
  }

  public static void anOriginalThatWasReplacedCanReturn() {
    var cluster = new Machines(1, 2, true);
    Machine original = cluster.node(2);
    Machine copy = copyOf(cluster, original);
    cluster.world.node("n2").pause(40 * SECOND);
    cluster.start(List.of(copy));
    cluster.await(() -> original.failure != null);
    assertThat(original.failure).contains("already running at copy2", "Keep the directories");
    copy.kill();
    cluster.start(List.of(original));
  }

  public static void aKilledNodeRestartsAtANewAddress() {
    var cluster = new Machines(3, 4, false);
    for (int id : new int[] {4, 3}) {
      cluster.node(id).kill();
      Machine moved = copyOf(cluster, cluster.node(id));
      moved.start();
      cluster.world.runFor(4 * SECOND);
      assertThat(moved.ready).as(moved.host).isTrue();
    }
  }

  public static void aRestartInPlaceWaitsForNoSession() {
    var cluster = new Machines(1, 2, true);
    for (int i = 0; i < 3; i++) {
      cluster.node(2).kill();
      cluster.node(2).start();
      cluster.world.runFor(SECOND);
      assertThat(cluster.node(2).ready).isTrue();
    }
  }

  private static Machine copyOf(Machines cluster, Machine original) {
    Machine copy = cluster.new Machine(original.id, "copy" + original.id);
    copy.restore(ALL, original.backUp(ALL));
    return copy;
  }
}
