package io.millrace.acceptance.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Three brokers that tier into a bucket.
@OnlyMillrace
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class S3Test {
  private final Path directory = Suite.scratchDirectory("tier");
  private S3Server s3;
  private LocalCluster cluster;
  private Clients clients;

  @BeforeAll
  void start() throws IOException {
    s3 = new S3Server();
    cluster =
        new LocalCluster(
            directory.resolve("three"),
            // The tests kill the leader that they have looked up.
            settings("three", PreferredLeaders.DISABLED));
    cluster.start();
    clients = new Clients(cluster.bootstrap());
  }

  @AfterAll
  void stop() throws IOException {
    try (var _ = s3;
        var _ = clients) {
      cluster.stop();
    }
  }

  @Test
  void everyClientReadsFromTheBeginningWhatHasLeftTheDisk() throws IOException {
    TieredTopic topic = new TieredTopic(clients, 3);
    topic.transact();
    topic.write();
    topic.awaitOffloaded();

    topic.assertReadable();
    assertThat(kcat(topic, "read_committed")).isEqualTo(TieredTopic.lines(topic.committed));
    assertThat(kcat(topic, "read_uncommitted")).isEqualTo(TieredTopic.lines(topic.all));
    Path read = directory.resolve("kafkajs.tsv");
    Program.ofSystem(
            "node",
            "nodejs",
            "flights.js",
            "read",
            cluster.bootstrap().split(",")[0],
            topic.name,
            topic.name,
            "" + topic.committed.size(),
            read.toString())
        .in(Suite.basedir().resolve("clients/kafkajs"))
        .run()
        .expectSuccess();
    assertThat(Files.readAllLines(read))
        .map(line -> line.substring(2, line.lastIndexOf('\t')))
        .isEqualTo(TieredTopic.lines(topic.committed));
    assertThat(cluster.millrace("tier", "status"))
        .contains(topic.partition + "  remote 0.." + topic.offset(OffsetSpec.latestTiered()));

    cluster.millrace("topic", "delete", topic.name);
    Await.until("the topic's objects are gone", () -> s3.objects(topic.name + "/"), List::isEmpty);
  }

  @Test
  void leadersDieBetweenUploadCommitAndDeletion() {
    TieredTopic topic = new TieredTopic(clients, 3);
    topic.write();
    topic.awaitOffloaded();

    // The objects are there, and the segment is not committed.
    killLeaderAt("GET \\S+\\.log", topic, topic::write);
    // The segment is committed, and the manifest does not know it.
    killLeaderAt("PUT \\S+/0/\\S+\\.manifest", topic, topic::write);
    // The log start has risen, and the segment is half deleted.
    killLeaderAt("DELETE \\S+\\.log", topic, () -> topic.trim(150));

    topic.assertReadable();
    Await.untilAsserted(
        "the bucket holds the live segments and nothing else",
        () ->
            assertThat(verify("three", topic.name, "--json").out())
                .contains(
                    "\"start\":150,\"remote_end\":" + (topic.offset(OffsetSpec.latestTiered()) + 1),
                    "\"unlisted_objects\":0,\"problems\":[]")
                .doesNotContainPattern("objects\":[1-9]"));
  }

  @Test
  void aLostClusterComesBackFromItsEncryptedBucket() throws IOException {
    Path keys = Files.writeString(directory.resolve("keys"), "Q".repeat(43) + "=\n");
    String[] settings =
        settings(
            "lost",
            "tier.encryption.key.file=" + keys,
            "tier.upload.proof=ends",
            // The restore's check is a new node's first request, which also loads the S3 client.
            "tier.request.timeout.ms=30000");
    LocalCluster lost = LocalCluster.ofOne(directory.resolve("lost"), settings);
    TieredTopic topic;
    long end;
    lost.start();
    try (Clients before = new Clients(lost.bootstrap())) {
      topic = new TieredTopic(before, 1);
      topic.write();
      topic.transact();
      topic.write();
      topic.trim(7);
      topic.awaitOffloaded();
      end = topic.offset(OffsetSpec.latestTiered()) + 1;
      Await.until(
          "the manifest",
          () -> verify("lost", "--quick").out(),
          out -> out.contains("offsets 7.." + (end - 1)));
      lost.kill(1);
    } finally {
      lost.stop();
    }

    LocalCluster empty = new LocalCluster(directory.resolve("empty"), settings);
    empty.start();
    try (Clients after = new Clients(empty.bootstrap())) {
      assertThat(empty.millrace("tier", "restore", "-c", file("lost"))).contains("planned");
      assertThat(empty.millrace("topic", "list")).isEmpty();
      assertThat(empty.millrace("tier", "restore", "-c", file("lost"), "-r", "3", "--execute"))
          .contains("restored");
      assertThat(empty.millrace("tier", "restore", "-c", file("lost"), "--execute"))
          .contains("present");

      topic.moveTo(after, end);
      topic.assertReadable();
      topic.write();
      topic.transact();
      assertThat(topic.all.tailMap(end)).hasSize(370);
      assertThat(
              Clients.get(
                      after
                          .admin()
                          .describeTransactions(List.of(topic.name))
                          .description(topic.name))
                  .producerId())
          .isGreaterThanOrEqualTo(1L << 40);
      topic.awaitOffloaded();
      topic.assertReadable();
      assertThat(empty.json("topic", "describe", topic.name).path("partitions")).hasSize(2);

    } finally {
      empty.stop();
    }

    verify("lost").expectSuccess();
    Path object = s3.objects("lost/segments/.*\\.log").getFirst();
    byte[] bytes = Files.readAllBytes(object);
    bytes[bytes.length / 2] ^= 1;
    Files.write(object, bytes);
    Program.Ended damaged = verify("lost");
    assertThat(damaged.exitCode()).isEqualTo(1);
    assertThat(damaged.out()).contains(object.getFileName() + " is damaged");
  }

  @Test
  void aStoreThatRefusesIsExplainedWithoutTheSecret() {
    assertThat(verify("three", "--set", "tier.s3.secret.access.key=hunter2").err())
        .contains("Check the credentials")
        .doesNotContain("hunter2");
    assertThat(verify("three", "--store", "s3://absent").err()).contains("Create the bucket");
    assertThat(cluster.millrace("config", "describe", "broker", "1", "--all"))
        .doesNotContain(S3Server.SECRET);
  }

  private void killLeaderAt(String request, TieredTopic topic, Runnable cause) {
    int leader = cluster.partition(topic.name).path("leader").asInt();
    s3.gate.holding(
        request,
        cause,
        () -> {
          // Writes do not wait for a store that hangs.
          topic.write();
          cluster.kill(leader);
        });
    cluster.restart(leader);
    Await.untilTrue(
        "all replicas are in sync", () -> cluster.partition(topic.name).path("isr").size() == 3);
    topic.awaitOffloaded();
  }

  private List<String> kcat(TieredTopic topic, String isolation) {
    return Program.ofSystem(
            "kcat",
            "kcat",
            "-b",
            cluster.bootstrap(),
            "-C",
            "-e",
            "-q",
            "-o",
            "beginning",
            "-t",
            topic.name,
            "-p",
            "0",
            "-X",
            "check.crcs=true",
            "-X",
            "isolation.level=" + isolation,
            "-f",
            "%o\\t%k\\n")
        .run()
        .expectSuccess()
        .lines();
  }

  private Program.Ended verify(String prefix, String... words) {
    return Commands.run(
        Stream.concat(Stream.of("tier", "verify", "-c", file(prefix)), Stream.of(words)).toList());
  }

  /// Of nodes; commands find them in [#file].
  private String[] settings(String prefix, String... more) throws IOException {
    List<String> lines =
        Stream.of(
                s3.settings(prefix),
                TieredTopic.QUICK,
                List.of("tier.request.timeout.ms=6000"),
                List.of(more))
            .flatMap(List::stream)
            .toList();
    Files.write(Path.of(file(prefix)), lines);
    return lines.toArray(String[]::new);
  }

  private String file(String prefix) {
    return directory.resolve(prefix + ".properties").toString();
  }
}
