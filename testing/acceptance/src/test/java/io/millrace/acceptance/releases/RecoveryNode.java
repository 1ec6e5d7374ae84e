package io.millrace.acceptance.releases;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A node with entries in its trash, a backup in its store, and the same backup as a file.
final class RecoveryNode implements AutoCloseable {
  static final String NAME = "recovery";
  static final String STORE = "recovery-store.zip";
  static final String BACKUP = "recovery.backup";

  final Cluster cluster = Cluster.ofOne();
  final Path store = Suite.scratchDirectory("store");
  private final Release release;

  RecoveryNode(Release release) {
    this.release = release;
    cluster
        .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        .with("super.users", "User:ANONYMOUS")
        .with("offsets.topic.num.partitions", "1")
        .with("transaction.state.log.num.partitions", "1")
        .with("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
        .with("log.initial.task.delay.ms", "0")
        .with("log.retention.check.interval.ms", "100")
        .with("tier.store", store.toUri().toString())
        .with("backup.key.file", release.file("files/tier.keys").toString());
  }

  static Stream<Release> releases() {
    return Release.having(NAME + ".zip");
  }

  /// Backs up a new node, then removes records and offsets in several ways.
  void record() throws IOException {
    var writing = new Writing(cluster.asNew().start().clients(), 1);
    for (String topic : List.of("deleted", "trimmed", "expired", "segments")) {
      writing.topic(topic, 1, "segment.ms", "1000");
      writing.records(topic, 1, 0, 6, "batch.size", 0);
    }
    writing.endedTransactions("deleted");
    cluster.run("group reset-offsets billing --topic deleted --to-offset 2");
    cluster.run("group reset-offsets reset --topic segments --to-offset 3");
    cluster.run("group reset-offsets removed --topic segments --to-offset 4");
    cluster.run("user add alice --password-file", release.file("files/password.txt").toString());
    cluster.run("acl allow alice read topic segments");
    cluster.run("quota set user alice producer_byte_rate=1234567");
    cluster.run("backup create");
    Files.deleteIfExists(release.file(BACKUP));
    cluster.run("backup create --file", release.file(BACKUP).toString());

    Files.write(release.file(NAME + ".txt"), committed("deleted"));
    cluster.run("topic delete deleted");
    cluster.run("topic trim trimmed --to-offset 4 --execute");
    cluster.run("config set topic expired retention.bytes=1");
    Await.untilTrue("retention has applied", () -> cluster.read("expired").size() <= 2);
    cluster.run("group reset-offsets reset --topic segments --to-offset 5");
    cluster.run("group delete removed");
    List.of("deleted", "trimmed", "expired", "reset", "removed")
        .forEach(name -> cluster.awaitOutput("trash list", name));
    cluster.save(release, NAME, () -> cluster.node(1).stop());
    Archive.pack(List.of(store), release.file(STORE));
  }

  /// The committed records of a topic, as `OFFSET KEY VALUE`.
  List<String> committed(String topic) {
    return cluster.read(topic).stream()
        .map(record -> record.offset() + " " + record.key() + " " + record.value())
        .toList();
  }

  @Override
  public void close() {
    cluster.close();
    Suite.delete(store);
  }
}
