package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The console of the last running node of three.
@OnlyMillrace
class MinorityConsoleTest {
  private static final int PORT = FreePorts.chooseOne();

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(Suite.scratchDirectory("minority"), PreferredLeaders.DISABLED);

  private final ConsoleCalls console = new ConsoleCalls(PORT);

  @Test
  void saysThatThereIsNoMajorityInAFewPlainSentences() throws Exception {
    Files.writeString(
        CLUSTER.directory().resolve("node-1.properties"),
        "console.listener=127.0.0.1:" + PORT + "\n",
        StandardOpenOption.APPEND);
    CLUSTER.restart(1);
    console.answers("brokers", "\"state\":\"active\"");

    try (Admin admin = Admin.create(Map.of("bootstrap.servers", CLUSTER.bootstrap()))) {
      Clients.get(admin.createTopics(List.of(new NewTopic("orders", 3, (short) 3))).all());
    }
    console.answers("topic?name=orders", "\"coverage\":{\"state\":\"complete\"");

    CLUSTER.kill(2);
    CLUSTER.kill(3);

    console.answers("brokers", "\"state\":\"no-majority\"");
    assertThat(console.json("brokers").at("/quorum/voters")).hasSize(3);
    console.answers("topic?name=orders", "\"coverage\":{\"state\":\"failed\"");
    console.answers("links", "\"state\":\"failed\"");
    assertThat(console.json("overview").at("/loadCoverage/state").asText()).isEqualTo("failed");
    console.answers("overview", "Some health checks were skipped");
    assertThat(console.json("overview").get("troubles"))
        .allSatisfy(trouble ->
            assertThat(trouble.toString())
                .doesNotContain("netty", "Exception")
                .hasSizeLessThan(600));
  }
}
