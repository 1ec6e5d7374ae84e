package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OfflineCoordinatorTest {

  @Test
  void groupsWithoutACoordinatorAreUnknownRatherThanAbsent(@TempDir Path dir) throws Exception {
    try (var node = new ManagedNode(dir)) {
      node.createTopic("orders", 1);
      try (var _ = node.addBroker()) {
        var offsets = new NewTopic("__consumer_offsets", Map.of(0, List.of(2)));
        node.admin.createTopics(List.of(offsets)).all().get();
        node.commit("billing", "orders", 0, 0);
        assertThat(node.run("millrace group list").status()).isZero();
      }
      node.awaitBrokers(1);

      for (String command : List.of("millrace group list", "millrace group lag")) {
        CommandRun run = node.run(command);
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.err()).contains("groups may be missing");
      }
      assertThat(node.get("groups").get("complete").asBoolean()).isFalse();
      assertThat(node.get("group?id=billing").get("error").asText()).contains("state is unknown");
      assertThat(node.get("overview").toString()).contains("a group coordinator is unavailable");
    }
  }
}
