package io.millrace.acceptance.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A disk with an older copy is mounted over the directory of the last in-sync replica.
@OnlyMillrace
class HiddenReplicaTest {

  private static final Path ROOT = Suite.scratchDirectory("hidden-replica");

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          ROOT.resolve("cluster"),
          "log.dirs=" + ROOT.resolve("data-{id}"),
          "metadata.log.dir=" + ROOT.resolve("metadata-{id}"),
          "min.insync.replicas=1");

  @Test
  void healthReportsTheHiddenDirectoryUntilAnotherReplicaLeads() throws IOException {
    try (Clients clients = new Clients(CLUSTER.bootstrap())) {
      clients.create(new NewTopic("orders", Map.of(0, List.of(1, 2))));
    }
    CLUSTER.awaitMetadata();
    CLUSTER.kill(2);
    Await.untilTrue("the ISR shrinks", () -> CLUSTER.partition("orders").path("isr").size() == 1);
    CLUSTER.kill(1);
    Path identity = ROOT.resolve("data-1/meta.properties");
    Files.writeString(
        identity,
        Files.readString(identity)
            .replaceFirst("directory.id=.*", "directory.id=" + Uuid.randomUuid()));
    CLUSTER.restart(1);
    CLUSTER.restart(2);
    Await.untilAsserted("the missing log", () -> assertThat(health()).contains("log_missing"));

    CLUSTER.millrace("partition", "elect", "--unclean", "orders:0");
    Await.untilAsserted(
        "a leader",
        () -> assertThat(health()).contains("\"readable\":true").doesNotContain("log_missing"));
  }

  private static String health() {
    return CLUSTER.run("health", "--json").out();
  }
}
