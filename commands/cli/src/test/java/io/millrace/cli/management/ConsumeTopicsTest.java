package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.toolkit.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsumeTopicsTest {
  private static final String CONSUME = "millrace consume -f '%t\\n' ";
  @TempDir Path directory;

  @Test
  void readsSeveralTopicsOrThoseThatMatchAlsoLater() throws Exception {
    try (var node = new ManagedNode(directory)) {
      for (String topic : new String[] {"eu.orders", "us.orders", "eu.orders.dlq"}) {
        node.createTopic(topic, 1);
        node.produce(topic, 0, 1, Duration.ZERO);
      }
      for (String topics :
          new String[] {"eu.orders us.orders", "eu.orders,us.orders", "--pattern .*orders"}) {
        assertThat(node.run(CONSUME + "--from-beginning -e " + topics).out().lines())
            .containsExactlyInAnyOrder("eu.orders", "us.orders");
      }
      assertThat(node.run(CONSUME + "--pattern orders").err()).contains("no topic matches");
      assertThat(node.run(CONSUME + "--pattern *").err()).contains("not a valid regular");
      assertThat(node.run(CONSUME).status()).isEqualTo(ExitCode.USAGE);

      var later =
          CompletableFuture.supplyAsync(
              () -> node.run(CONSUME + "-g readers -n 1 --pattern .*orders"));
      ManagedNode.await(() ->
          node.admin
                  .listConsumerGroupOffsets("readers")
                  .partitionsToOffsetAndMetadata()
                  .get()
                  .size()
              == 2);
      node.createTopic("ap.orders", 1);
      node.produce("ap.orders", 0, 1, Duration.ZERO);

      assertThat(later.get(1, TimeUnit.MINUTES).out().lines()).containsExactly("ap.orders");
    }
  }

  @Test
  void aQuerySelectsAsInTheConsole() throws Exception {
    try (var node = new ManagedNode(directory)) {
      node.createTopic("orders", 1);
      node.produce("orders", 0, 5, Duration.ZERO);
      String consume = "millrace consume orders -f '%o\\n' --from-beginning -e --query ";

      assertThat(node.run(consume + "'(p:0 and o:1) or o:3-9'").out().lines())
          .containsExactly("1", "3", "4");
      assertThat(node.run(consume + "'a OR'").status()).isEqualTo(ExitCode.USAGE);
    }
  }

  @Test
  void aGroupNamesAMissingTopic() throws Exception {
    try (var node = new ManagedNode(directory)) {
      node.createTopic("orders", 1);
      node.produce("orders", 0, 1, Duration.ZERO);
      String consume = CONSUME + "-g readers --from-beginning -e ";

      var alone = node.run(consume + "refnuds");
      assertThat(alone.status()).isEqualTo(ExitCode.FAILED);
      assertThat(alone.err()).contains("topic refnuds does not exist");

      var withAnother = node.run(consume + "orders refnuds");
      assertThat(withAnother.out().lines()).containsExactly("orders");
      assertThat(withAnother.err()).contains("topic refnuds does not exist yet");
    }
  }

  @Test
  void aDeletedMatchDoesNotFailTheCommand() throws Exception {
    try (var node = new ManagedNode(directory)) {
      node.createTopic("eu.orders", 1);
      node.createTopic("us.orders", 1);
      var run =
          CompletableFuture.supplyAsync(
              () -> node.run(CONSUME + "--idle-timeout 5 --pattern .*orders -X client.id=reader"));
      ManagedNode.await(() -> node.run("millrace client list reader").out().contains("reader"));
      // Records keep the command running until it has certainly seen both topics.
      ManagedNode.await(() -> {
        node.produce("us.orders", 0, 1, Duration.ZERO);
        return node.json("millrace client list reader").at("/total/requests").asInt() > 15;
      });

      node.admin.deleteTopics(List.of("us.orders")).all().get();

      var result = run.get(1, TimeUnit.MINUTES);
      assertThat(result.status()).as(result.err()).isEqualTo(ExitCode.OK);
      assertThat(result.out()).contains("us.orders");
    }
  }
}
