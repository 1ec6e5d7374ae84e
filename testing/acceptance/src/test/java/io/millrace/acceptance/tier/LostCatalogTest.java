package io.millrace.acceptance.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A broker rebuilds `__remote_log_metadata` from the store.
@OnlyMillrace
class LostCatalogTest {

  private static final String CATALOG = "__remote_log_metadata";

  private final SharedStore store = new SharedStore();
  private SharedStore.Member node;
  private LocalCluster cluster;

  @AfterEach
  void stop() {
    store.close();
  }

  @Test
  void recordsStayReadableWhenTheCatalogIsTrimmedOrLost() {
    node =
        store.start(
            LocalCluster::new,
            "rlmm.config.remote.log.metadata.topic.replication.factor=1",
            PreferredLeaders.DISABLED);
    cluster = node.cluster();
    TieredTopic topic = new TieredTopic(node.clients(), 3);
    topic.transact();
    topic.awaitOffloaded();
    deleteCatalogRecords();
    topic.write();
    store.awaitListed(topic);
    topic.assertReadable();

    // The other brokers keep running, with a catalog in memory that no longer exists.
    for (int broker = 1; broker <= 3; broker++) {
      cluster.kill(broker);
      deleteCatalogFiles(broker);
      cluster.restart(broker);
      Await.untilTrue(
          "all replicas are in sync", () -> cluster.partition(topic.name).path("isr").size() == 3);
    }
    topic.assertReadable();
    topic.write();
    store.awaitListed(topic);
    store.assertIntact();
  }

  @Test
  void withoutCatalogAndManifestNothingIsGivenUp() throws IOException {
    node = store.start();
    cluster = node.cluster();
    TieredTopic topic = store.offloadedTopic(node);
    List<Path> segments = store.objects("segments/.*");
    cluster.kill(1);
    Path manifest = store.objects(".*/0/.*\\.manifest").getLast();
    byte[] backup = Files.readAllBytes(manifest);
    Suite.delete(manifest.getParent());
    deleteCatalogFiles(1);
    cluster.restart(1);

    awaitUnreadable("no intact manifest");
    assertThat(topic.offset(OffsetSpec.earliest())).isZero();
    assertThat(store.objects("segments/.*")).isEqualTo(segments);
    assertThat(manifest.getParent()).doesNotExist();

    Files.createDirectories(manifest.getParent());
    Files.write(manifest, backup);
    topic.assertReadable();

    Files.delete(segments.getFirst());
    awaitUnreadable(segments.getFirst().getFileName() + " is missing");
  }

  @Test
  void aStoreThatIsNotMountedGetsNoUploads() throws IOException {
    node = store.start();
    cluster = node.cluster();
    TieredTopic topic = store.offloadedTopic(node);
    cluster.kill(1);
    Path volume = Files.move(store.folder, store.folder.resolveSibling("volume"));
    cluster.restart(1);

    topic.write();
    awaitUnreadable("check its mount");
    assertThat(store.objects(".*/0/.*")).isEmpty();

    cluster.kill(1);
    Suite.delete(store.folder);
    Files.move(volume, store.folder);
    cluster.restart(1);
    store.awaitListed(topic);
    topic.assertReadable();
  }

  private void awaitUnreadable(String reason) {
    Await.untilAsserted(
        "health reports unreadable records",
        () ->
            assertThat(cluster.run("health", "--json").out())
                .contains(reason, "\"readable\":false", "remote_unreadable"));
  }

  private void deleteCatalogFiles(int broker) {
    List<Path> shards =
        SharedStore.find(cluster.directory(), "[^/]*" + broker + "/.*" + CATALOG + "-\\d+");
    assertThat(shards).isNotEmpty();
    shards.forEach(Suite::delete);
  }

  private void deleteCatalogRecords() {
    for (int shard = 0; shard < 3; shard++) {
      node.clients().trim(new TopicPartition(CATALOG, shard), -1);
    }
  }
}
