package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkStorageScenes.COMPACTED;
import static io.millrace.simulation.scene.LinkStorageScenes.overwrite;
import static io.millrace.simulation.scene.LinkStorageScenes.restartUntilLeader;
import static io.millrace.simulation.scene.LinkStorageScenes.writeUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.Record;

/// `north` mirrors `west`, which mirrors `east` and misses the tombstone of the key `a`.
public final class ChainScenes {
  private ChainScenes() {}

  private static LinkPair chain(int nodes) {
    var pair = new LinkPair(new LinkedClusters(2, nodes, Map.of(), "east", "west", "north"));
    Map<String, String> settings = new TreeMap<>(COMPACTED);
    settings.put("delete.retention.ms", "10000");
    pair.mirroring(settings);
    north(pair).apply(LinkOperations.CREATE, LinkSpec.of("onward", "west", List.of()));
    pair.runSeconds(3);
    assertThat(north(pair).values(ORDERS)).containsExactly("a");
    return pair;
  }

  private static Site north(LinkPair pair) {
    return pair.clusters.site("north");
  }

  private static void missTombstone(LinkPair pair) {
    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.runSeconds(1);
    overwrite(pair, null);
    writeUntil(pair, () -> pair.east.records(ORDERS).stream().allMatch(Record::hasValue));
    pair.west.apply(LinkOperations.RESUME, LINK);
    pair.await(() -> pair.west.values(ORDERS).contains("filler"));
  }

  private static void awaitNewCopy(LinkPair pair) {
    pair.await(() -> {
      List<String> values = north(pair).values(ORDERS);
      return values.contains("filler") && !values.contains("a");
    });
  }

  public static void theLastMirrorCopiesAgainOnce() {
    var pair = chain(1);
    missTombstone(pair);
    awaitNewCopy(pair);

    // A new copy rewinds groups.
    var north = new SiteAdmin(pair.clusters, north(pair));
    pair.runSeconds(2);
    north.commit("local", ORDERS, 1);
    pair.restartLeader(north(pair));
    pair.runSeconds(20);
    pair.await(() -> north.committed("local") == 1);
  }

  public static void aReplicaOfTheLastMirrorThatWasOfflineCopiesAgain() {
    var pair = chain(3);
    // `north` must fetch from the new copy before its periodic handshake tells it of that copy.
    pair.runSeconds(1);
    missTombstone(pair);
    // Its newest record is recent, and no gap follows that.
    pair.await(() -> north(pair).values(ORDERS).contains("filler"));
    assertThat(north(pair).values(ORDERS)).contains("a");
    SimulatedNode offline = north(pair).leader(ORDERS);
    offline.kill();
    pair.runSeconds(3);
    awaitNewCopy(pair);

    pair.clusters.start();

    restartUntilLeader(pair, north(pair), offline);
    assertThat(north(pair).values(ORDERS)).contains("filler").doesNotContain("a");
  }
}
