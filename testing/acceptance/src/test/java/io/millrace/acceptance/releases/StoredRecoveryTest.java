package io.millrace.acceptance.releases;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's build uses the trash, the backups and the inventories of each release's [RecoveryData].
@OnlyMillrace
class StoredRecoveryTest {
  private static final String RELEASES = "io.millrace.acceptance.releases.RecoveryData#releases";

  @ParameterizedTest
  @MethodSource(RELEASES)
  void everyEntryOfTheTrashIsRestored(Release release) throws IOException {
    try (TestCluster cluster = RecoveryData.cluster(release)) {
      Archive.unpack(release.file(RecoveryData.STORE), List.of(Stored.store(cluster)));
      Stored.open(cluster, release, RecoveryData.NAME);

      cluster.succeed("trash restore deleted --execute");
      assertThat(RecoveryData.committed(cluster, "deleted"))
          .hasSizeGreaterThan(6)
          .isEqualTo(Files.readAllLines(release.file(RecoveryData.NAME + ".txt")));
      assertThat(cluster.succeed("config describe topic deleted")).contains("segment.ms=1000");
      for (String topic : List.of("trimmed", "expired")) {
        cluster.succeed("trash restore %1$s --as %1$s-restored --execute".formatted(topic));
        assertThat(RecoveryData.committed(cluster, topic + "-restored"))
            .hasSize(6)
            .isEqualTo(RecoveryData.committed(cluster, "segments"));
      }
      assertThat(cluster.succeed("config describe topic expired-restored"))
          .doesNotContain("retention.bytes=1");
      cluster.succeed("trash restore reset --group --execute");
      cluster.succeed("trash restore removed --group --execute");
      assertThat(offset(cluster, "billing", "deleted")).isEqualTo(2);
      assertThat(offset(cluster, "reset", "segments")).isEqualTo(3);
      assertThat(offset(cluster, "removed", "segments")).isEqualTo(4);
    }
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void aNewClusterRestoresTheBackups(Release release) throws IOException {
    try (TestCluster cluster = RecoveryData.cluster(release)) {
      Archive.unpack(release.file(RecoveryData.STORE), List.of(Stored.store(cluster)));
      cluster.serve();

      cluster.succeed(
          "backup restore --execute --skip users,acls --file",
          release.file(RecoveryData.BACKUP).toString());
      assertThat(cluster.succeed("topic list --names").lines())
          .contains("deleted", "trimmed", "expired", "segments");
      assertThat(cluster.succeed("config describe topic deleted")).contains("segment.ms=1000");
      assertThat(cluster.succeed("quota list")).contains("1234567");
      assertThat(offset(cluster, "billing", "deleted")).as("the end of the empty topic").isZero();

      cluster.succeed(
          "backup restore --execute --accept exposes-data --store",
          Stored.store(cluster).toUri().toString());
      assertThat(cluster.succeed("user list")).contains("alice");
      assertThat(cluster.succeed("acl list")).contains("alice", "segments");
    }
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void theInventoriesRevealLostFiles(Release release) throws IOException {
    try (TestCluster cluster = RecoveryData.cluster(release)) {
      Archive.unpack(release.file(RecoveryData.NAME + ".zip"), cluster.logDirs());
      for (Path directory : cluster.logDirs()) {
        if (Files.exists(directory.resolve("trimmed-0"))) {
          Suite.delete(directory.resolve("trimmed-0"));
        }
        Files.deleteIfExists(directory.resolve("segments-0/00000000000000000002.log"));
      }
      cluster.serve();

      List<String> health = List.of("health", "--json", "-b", cluster.node(1).bootstrap());
      Await.untilAsserted(
          "both losses are reported",
          () -> assertThat(Commands.run(health).out()).contains("log_missing", "corrupt_records"));
    }
  }

  private static long offset(TestCluster cluster, String group, String topic) {
    Admin admin = cluster.clients().admin();
    return get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
        .get(new TopicPartition(topic, 0))
        .offset();
  }
}
