package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.ReplicaPair.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.link.LinkedClusters;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The last leader returns alone, with a complete log. After a power failure it registers as
/// uncleanly stopped, as in Kafka after any crash, so Kafka's controller alone decides. After a
/// kill it is elected and compares logs, which must not take longer.
public final class CrashedReplicaScenes {

  private CrashedReplicaScenes() {}

  public static void itWaitsForAnotherEligibleReplicaAsInKafka() {
    for (String how : List.of("power", "kill")) {
      ReplicaPair pair = endBoth(2, how);
      pair.run(30);
      assertThat(replica(pair.first).isLeader()).as(how).isFalse();

      pair.start(pair.second);
      pair.run(1);
      assertThat(List.of(pair.first, pair.second)).as(how).anyMatch(it -> replica(it).isLeader());
      pair.expect(pair.written);
    }
  }

  public static void itLeadsAtOnceIfNoOtherReplicaIsEligible() {
    for (String how : List.of("power", "kill")) {
      ReplicaPair pair = endBoth(1, how);
      pair.run(1);
      assertThat(replica(pair.first).isLeader()).as(how).isTrue();
    }
  }

  /// The stop is clean, but the folder of another topic is lost.
  public static void itAlsoWaitsIfAnotherLogIsMissing() {
    for (boolean missing : List.of(false, true)) {
      var pair = new ReplicaPair(2, new LinkedClusters(2, 1, Map.of(), "east"));
      pair.site.send(AdminRequests.create("other", 1, 3));
      pair.write(10);
      pair.run(11);
      pair.end(pair.second, "stop");
      pair.end(pair.first, "stop");
      if (missing) {
        pair.first.beforeNextStart(disk -> disk.deleteTree(Path.of("/data/other-0")));
      }
      pair.start(pair.first);
      pair.run(30);
      assertThat(replica(pair.first).isLeader()).isEqualTo(!missing);

      pair.start(pair.second);
      pair.expect(pair.written);
    }
  }

  private static ReplicaPair endBoth(int minInSync, String how) {
    // Otherwise the registration after a power failure would be a clean one.
    var settings = Map.of("write.caching", "true");
    var pair = new ReplicaPair(minInSync, new LinkedClusters(2, 1, settings, "east"));
    pair.write(10);
    pair.run(11);
    pair.end(pair.second, how);
    pair.end(pair.first, how);
    pair.start(pair.first);
    return pair;
  }
}
