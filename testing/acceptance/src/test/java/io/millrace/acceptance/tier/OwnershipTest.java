package io.millrace.acceptance.tier;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Restores beside a cluster that is still running.
@OnlyMillrace
class OwnershipTest {

  private final SharedStore store = new SharedStore();
  private final SharedStore.Member original =
      store.start("log.retention.ms=-1", "message.max.bytes=2000000");

  @AfterEach
  void stop() {
    store.close();
  }

  @Test
  void aDrillLeavesTheStoreUnchanged() {
    TieredTopic topic = store.offloadedTopic(original);
    long end = topic.offset(OffsetSpec.latestTiered()) + 1;
    SharedStore.Member copy = store.start("tier.read.only=true");
    List<Path> before = store.objects(".*");

    assertThat(restore(original, "--drill").err()).contains("tier.read.only=true");
    assertThat(restore(copy, "--execute").err()).contains("add --drill");
    assertThat(restore(copy, "--drill", "--execute").expectSuccess().out())
        .contains("drill;", "restored");
    assertThat(copy.clients().readAll(topic.name, "isolation.level", "read_uncommitted"))
        .hasSize(topic.all.headMap(end).size());
    copy.clients().trim(topic.partition, end);
    deleteAndAwaitSweep(copy, topic);

    assertThat(store.objects(".*")).isEqualTo(before);
    topic.write();
    store.awaitListed(topic);
    topic.assertReadable();
  }

  @Test
  void aTakeoverKeepsEffectiveSettingsAndFencesTheFormerOwner() throws IOException {
    TieredTopic topic = store.offloadedTopic(original);
    long end = topic.offset(OffsetSpec.latestTiered()) + 1;
    String formerId = get(original.clients().admin().describeCluster().clusterId());
    SharedStore.Member successor = store.start("log.retention.ms=1");

    Path index = store.objects(".*\\.timeindex").getFirst();
    byte[] intact = Files.readAllBytes(index);
    Files.write(index, new byte[intact.length]);
    Program.Ended refused = restore(successor, "--execute", "--accept", "two-writers");
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains(index.getFileName() + " is damaged");
    Files.write(index, intact);

    assertThat(restore(successor, "--topic-config", "retention.ms=1").expectSuccess().out())
        .contains(
            "takeover from cluster " + formerId, "retention will remove offsets 0.." + (end - 1));
    assertThat(restore(successor, "--execute").err())
        .contains(formerId + " is running", "--accept two-writers");
    assertThat(restore(successor, "--execute", "--accept", "two-writers").expectSuccess().out())
        .contains("retention.ms=-1", "max.message.bytes=2000000")
        .doesNotContain("warning", "segment.ms");

    List<Path> segments = store.objects("segments/.*");
    Await.until(
        "the former owner is fenced",
        () -> original.cluster().run("health").out(),
        out -> out.contains("this cluster is fenced"));
    try (var producer =
        original.clients().producer("enable.idempotence", "false", "retries", "0")) {
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic.name, null)).get())
          .hasMessageContaining("This cluster is fenced");
    }
    deleteAndAwaitSweep(original, topic);
    assertThat(store.objects("segments/.*")).isEqualTo(segments);

    topic.moveTo(successor.clients(), end);
    topic.write();
    store.awaitListed(topic);
    topic.assertReadable();
    store.assertIntact();
    successor.deleteTopic(topic.name);
    Await.until("the new owner deletes the objects", () -> store.objects(".*"), List::isEmpty);
  }

  /// The sweep writes two catalog records for each segment, the second after any deletion.
  private void deleteAndAwaitSweep(SharedStore.Member member, TieredTopic topic) {
    long expected = catalogRecords(member) + 2L * store.objects(".*\\.log").size();
    member.deleteTopic(topic.name);
    Await.until("the sweep", () -> catalogRecords(member), count -> count >= expected);
  }

  private static long catalogRecords(SharedStore.Member member) {
    return member.clients().readAll("__remote_log_metadata").size();
  }

  private Program.Ended restore(SharedStore.Member target, String... options) {
    return target
        .cluster()
        .run(
            Stream.concat(Stream.of("tier", "restore", "--store", store.url), Stream.of(options))
                .toArray(String[]::new));
  }
}
