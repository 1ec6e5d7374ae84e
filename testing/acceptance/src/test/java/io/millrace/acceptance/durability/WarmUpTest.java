package io.millrace.acceptance.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// It runs alone, because the warm-up waits for idle CPU time.
@OnlyMillrace
@Exclusive
@Tag("long")
class WarmUpTest {
  @Test
  void aNewBrokerWarmsUpAndLeavesNoTrace() throws Exception {
    try (var cluster = TestCluster.combined(2, "PLAINTEXT", "CONTROLLER")) {
      Path temporary = Files.createDirectory(cluster.directory().resolve("tmp"));
      NodeProcess node = cluster.node(1);
      node.jvmOptions(
          "-XX:TieredStopAtLevel=4 -Xmx512m -Dlog.level.io.millrace.cli.node.WarmUp=DEBUG"
              + (" -Djava.io.tmpdir=" + temporary));
      cluster.staticQuorum("CONTROLLER").start().awaitReady();

      String output =
          Await.until(
              "the warm-up ends",
              Duration.ofMinutes(3),
              Duration.ofSeconds(1),
              node::output,
              text -> text.contains(" WarmUp "));

      assertThat(output).containsPattern("The warm-up has ended after [1-9]");
      assertThat(output).doesNotContain("warm-up-");
      assertThat(temporary).isEmptyDirectory();
      try (Admin admin = Millrace.admin(node.address("PLAINTEXT"))) {
        assertThat(admin.listTopics().names().get()).isEmpty();
        assertThat(admin.listGroups().all().get()).isEmpty();
      }
    }
  }
}
