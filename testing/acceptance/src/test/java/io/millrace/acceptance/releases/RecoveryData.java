package io.millrace.acceptance.releases;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;

/// A node with entries in its trash, a backup in its store, and the same backup as a file.
final class RecoveryData {
  static final String NAME = "recovery";
  static final String STORE = "recovery-store.zip";
  static final String BACKUP = "recovery.backup";

  private RecoveryData() {}

  static TestCluster cluster(Release release) {
    TestCluster cluster = Stored.oneNode();
    return cluster
        .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        .with("super.users", "User:ANONYMOUS")
        .with("offsets.topic.num.partitions", "1")
        .with("transaction.state.log.num.partitions", "1")
        .with("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
        .with("log.initial.task.delay.ms", "0")
        .with("log.retention.check.interval.ms", "100")
        .with("tier.store", Stored.store(cluster).toUri().toString())
        .with("backup.key.file", release.file("files/tier.keys").toString());
  }

  static Stream<Release> releases() {
    return Release.having(NAME + ".zip");
  }

  /// Backs up a new node, then removes records and offsets in several ways.
  static void record(TestCluster cluster, Release release) throws IOException {
    var writing = new Writing(Stored.startNew(cluster).clients(), 1);
    for (String topic : List.of("deleted", "trimmed", "expired", "segments")) {
      writing.topic(topic, 1, "segment.ms", "1000");
      writing.records(topic, 1, 0, 6, "batch.size", 0);
    }
    writing.endedTransactions("deleted");
    cluster.succeed("group reset-offsets billing --topic deleted --to-offset 2");
    cluster.succeed("group reset-offsets reset --topic segments --to-offset 3");
    cluster.succeed("group reset-offsets removed --topic segments --to-offset 4");
    cluster.succeed(
        "user add alice --password-file", release.file("files/password.txt").toString());
    cluster.succeed("acl allow alice read topic segments");
    cluster.succeed("quota set user alice producer_byte_rate=1234567");
    cluster.succeed("backup create");
    Files.deleteIfExists(release.file(BACKUP));
    cluster.succeed("backup create --file", release.file(BACKUP).toString());

    Files.write(release.file(NAME + ".txt"), committed(cluster, "deleted"));
    cluster.succeed("topic delete deleted");
    cluster.succeed("topic trim trimmed --to-offset 4 --execute");
    cluster.succeed("config set topic expired retention.bytes=1");
    Await.untilTrue("retention has applied", () -> Stored.read(cluster, "expired").size() <= 2);
    cluster.succeed("group reset-offsets reset --topic segments --to-offset 5");
    cluster.succeed("group delete removed");
    List.of("deleted", "trimmed", "expired", "reset", "removed")
        .forEach(name -> cluster.awaitSuccess("trash list", name));
    Stored.save(cluster, release, NAME, () -> cluster.node(1).stop());
    Archive.pack(List.of(Stored.store(cluster)), release.file(STORE));
  }

  /// The committed records of a topic, as `OFFSET KEY VALUE`.
  static List<String> committed(TestCluster cluster, String topic) {
    return Stored.read(cluster, topic).stream()
        .map(record -> record.offset() + " " + record.key() + " " + record.value())
        .toList();
  }
}
