package io.millrace.acceptance.releases;

import static io.millrace.acceptance.releases.MeshedClusters.ADDED;
import static io.millrace.acceptance.releases.MeshedClusters.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's build continues a mesh that a release has stored.
@OnlyMillrace
class StoredMeshTest {
  @AutoClose private final MeshedClusters mesh = new MeshedClusters();

  static Stream<Release> releases() {
    return Release.having(MeshedClusters.EU + ".zip");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void ownersWorkersAndInitialOffsetsAreKept(Release release) throws IOException {
    mesh.us.open(release, MeshedClusters.US);
    mesh.eu.open(release, MeshedClusters.EU);
    for (String topic : new String[] {"eu.orders", "us.orders"}) {
      mesh.eu.append(topic);
      mesh.awaitEqual(topic);
    }
    mesh.eu.clients().commit("billing", ORDERS, 4);

    mesh.us.run("link reverse eu --execute");

    Await.untilAsserted(
        "the worker's offsets move with the topic",
        () -> {
          var offsets = mesh.us.clients().committed("billing");
          assertThat(offsets).containsOnlyKeys(ORDERS, ADDED);
          assertThat(offsets.get(ORDERS).offset()).isEqualTo(4);
          assertThat(offsets.get(ADDED).offset()).isZero();
        });
    assertThat(mesh.us.clients().committed("search")).isEmpty();
    mesh.us.append("eu.orders");
    mesh.awaitEqual("eu.orders");
    assertThat(mesh.eu.read("eu.orders")).hasSize(7);
  }
}
