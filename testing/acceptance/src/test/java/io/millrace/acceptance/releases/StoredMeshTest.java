package io.millrace.acceptance.releases;

import static io.millrace.acceptance.releases.MeshedClusters.ADDED;
import static io.millrace.acceptance.releases.MeshedClusters.FENCED;
import static io.millrace.acceptance.releases.MeshedClusters.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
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
    Stored.open(mesh.us, release, MeshedClusters.US);
    Stored.open(mesh.eu, release, MeshedClusters.EU);
    for (String topic : new String[] {"eu.orders", "us.orders"}) {
      Stored.append(mesh.eu, topic);
      mesh.awaitEqual(topic);
    }
    if (release.contents(MeshedClusters.EU).containsKey("group shipping")) {
      theCopiedOffsetIsStillFenced();
    }
    mesh.eu.clients().commit("billing", ORDERS, 4);

    mesh.us.succeed("link reverse eu --execute");

    Await.untilAsserted(
        "the worker's offsets move with the topic",
        () -> {
          var offsets = mesh.us.clients().committed("billing");
          assertThat(offsets).containsOnlyKeys(ORDERS, ADDED);
          assertThat(offsets.get(ORDERS).offset()).isEqualTo(4);
          assertThat(offsets.get(ADDED).offset()).isZero();
        });
    assertThat(mesh.us.clients().committed("search")).isEmpty();
    Stored.append(mesh.us, "eu.orders");
    mesh.awaitEqual("eu.orders");
    assertThat(Stored.read(mesh.eu, "eu.orders")).hasSize(7);
  }

  /// The first transaction may have read its input before the switch.
  private void theCopiedOffsetIsStillFenced() {
    Clients clients = mesh.eu.clients();
    var offsets = Map.of(FENCED, new OffsetAndMetadata(3));
    try (var producer = clients.producer("transactional.id", "shipping");
        var consumer = clients.consumer("group.id", "shipping")) {
      producer.initTransactions();
      producer.beginTransaction();
      assertThatThrownBy(() -> producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata()))
          .isInstanceOf(CommitFailedException.class);
      producer.abortTransaction();
      assertThat(consumer.committed(Set.of(FENCED)).get(FENCED).offset()).isEqualTo(2);

      producer.beginTransaction();
      producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
      producer.commitTransaction();
    }
  }
}
