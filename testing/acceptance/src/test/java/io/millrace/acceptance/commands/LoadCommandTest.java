package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoadCommandTest {
  @RegisterExtension static final Broker BROKER = Broker.judged();

  @Test
  void checksEveryRecordAndDeletesOnlyItsOwnTopic(@TempDir Path directory) throws IOException {
    String existing = BROKER.clients().topic("existing", 1);
    Path page = directory.resolve("load.html");

    // A stalled machine may keep records from being sent, so the exit status is not demanded.
    Program.Ended ended =
        Commands.run(load(existing, "--duration", "1", "--json", "--html", page.toString()));

    JsonNode report = new ObjectMapper().readTree(ended.out());
    JsonNode check = report.path("check");
    long unsent = report.path("result").path("unsent").asLong(-1);
    assertThat(check.path("acknowledged").asLong())
        .as(ended.err())
        .isPositive()
        .isEqualTo(100 - unsent);
    assertThat(Stream.of("lost", "duplicated", "reordered", "corrupt", "unread"))
        .allMatch(fault -> check.path(fault).asLong(-1) == 0);
    assertThat(ended.exitCode()).isEqualTo(unsent == 0 ? 0 : 1);
    assertThat(report.path("result").path("p99_ms").asDouble()).isPositive();
    assertThat(page).content().contains("<svg", "0 lost");
    Await.untilTrue("only its topic is gone", () -> topics(existing).equals(List.of(existing)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void aCheckoutGivesEachOrderOneInvoice(int commitIntervalMs) throws IOException {
    String prefix = Suite.unique("checkout");
    String options =
        "load --checkout -p 4 --rate 50 --duration 1 --warm-up 0 --json --topic-prefix %s --commit-interval %d";
    Program.Ended ended = BROKER.run(options.formatted(prefix, commitIntervalMs).split(" "));

    JsonNode report = new ObjectMapper().readTree(ended.out());
    long orders = report.path("check").path("acknowledged").asLong();
    assertThat(orders)
        .as(ended.err())
        .isEqualTo(50 - report.path("result").path("unsent").asLong(-1));
    assertThat(Stream.of("lost", "duplicated", "corrupt", "unread"))
        .allMatch(fault -> report.path("check").path(fault).asLong(-1) == 0);
    // A worker may count its last commit just after the invoice was read.
    assertThat(report.path("commits").asLong())
        .isBetween(commitIntervalMs == 0 ? orders - 2 : 1, orders);
    Await.untilTrue("both topics are gone", () -> topics(prefix).isEmpty());
  }

  @Test
  void groupsReadAndCommitCompressedBatchesWithKeys(@TempDir Path directory) throws IOException {
    String options =
        "--duration 1 --json --keys 50 --batch-records 5 -z lz4 -c cleanup.policy=compact --groups 2 --consumers 3 --expect 100@0.001ms";
    Program.Ended ended = Commands.run(load("application-", options.split(" ")));

    JsonNode report = new ObjectMapper().readTree(ended.out());
    assertThat(report.path("error").asText())
        .as(ended.err())
        .isEqualTo("expected 100 records/s with a p99 below 0.001 ms");
    assertThat(ended.exitCode()).isEqualTo(1);
    assertThat(report.path("commits").asLong()).isGreaterThanOrEqualTo(2);

    Path saved = Files.writeString(directory.resolve("a.json"), ended.out());
    Program.Ended merged = Commands.run(List.of("load", "--json", "--merge", saved.toString()));
    assertThat(new ObjectMapper().readTree(merged.out()).at("/result/p99_ms"))
        .isEqualTo(report.at("/result/p99_ms"));
  }

  @Test
  void deletesItsTopicWhenItIsTerminated() {
    String[] words = load("terminated-", "--duration", "10min").toArray(String[]::new);
    try (Program.Running running = Millrace.command(words).start()) {
      Await.untilTrue("the topic exists", () -> !topics("terminated-").isEmpty());
      assertThat(running.terminate().awaitEnd(Await.PATIENCE).err()).contains("deleted topic");
    }
    Await.untilTrue("the topic is gone", () -> topics("terminated-").isEmpty());
  }

  @Test
  void refusesMoreReplicasThanBrokers() {
    Program.Ended ended = Commands.run(load("refused-", "--replication-factor", "3"));

    assertThat(ended.exitCode()).isEqualTo(1);
    assertThat(ended.err()).contains("a replication factor of 3", "the cluster has 1");
  }

  private static List<String> load(String prefix, String... more) {
    String common = "load --producers 10 --partitions 3 --rate 100 --warm-up 0 --topic-prefix";
    return Stream.of(common.split(" "), new String[] {prefix, "-b", BROKER.bootstrap()}, more)
        .flatMap(Stream::of)
        .toList();
  }

  private static List<String> topics(String prefix) {
    return Clients.get(BROKER.clients().admin().listTopics().names()).stream()
        .filter(name -> name.startsWith(prefix))
        .toList();
  }
}
