package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@OnlyMillrace
class LoadOutageTest {
  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(Suite.scratchDirectory("load-outage"), "broker.rack=rack-{id}");

  @Test
  void runsWhileOneOfThreeRacksIsDown() throws IOException {
    CLUSTER.kill(3);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", CLUSTER.bootstrap()))) {
      Await.untilTrue(
          "broker 3 is fenced", () -> Clients.get(admin.describeCluster().nodes()).size() == 2);
    }

    Program.Ended ended =
        CLUSTER.run(
            "load --producers 10 -p 6 --rate 100 --warm-up 0 --duration 1 --json".split(" "));

    JsonNode report = new ObjectMapper().readTree(ended.out());
    assertThat(report.path("replication_factor").asInt()).as(ended.err()).isEqualTo(3);
    assertThat(report.has("result")).as(ended.err()).isTrue();
  }
}
