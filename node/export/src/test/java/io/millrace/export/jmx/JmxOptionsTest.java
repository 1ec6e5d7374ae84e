package io.millrace.export.jmx;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.config.NodeConfig;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.network.ListenerName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JmxOptionsTest {
  private static final String REMOTE = "com.sun.management.jmxremote.";

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "port=1 authenticate=false ssl=false, without authentication",
    "port=1 authenticate=false, without authentication",
    "port=1 authenticate=false host=0.0.0.0, without authentication",
    "port=1 ssl=false, passwords without TLS",
    "port=1,",
    "port=1 authenticate=false ssl.need.client.auth=true,",
    "port=1 authenticate=false ssl=false host=127.0.0.1,",
    "authenticate=false ssl=false,"
  })
  void anOpenPortIsAnExposure(String options, String expected) {
    JmxOptions jmx = new JmxOptions(remote(options));

    assertThat(jmx.isUsed()).isTrue();
    assertThat(jmx.exposures())
        .hasSize(expected == null ? 0 : 1)
        .allMatch(it -> it.exposure() && it.text().contains(expected));
  }

  @Test
  void systemPropertiesOverrideTheConfigurationFile() throws IOException {
    Path file = directory.resolve("management.properties");
    Files.write(file, List.of(REMOTE + "port=1", REMOTE + "authenticate=false"));
    Properties system = new Properties();
    system.put("com.sun.management.config.file", file.toString());
    assertThat(new JmxOptions(system).exposures()).hasSize(1);

    system.put(REMOTE + "authenticate", "true");
    assertThat(new JmxOptions(system).exposures()).isEmpty();
  }

  @Test
  void jmxIsUnusedByDefault() {
    assertThat(new JmxOptions(new Properties()).isUsed()).isFalse();
  }

  @Test
  void healthReportsTheExposure() throws Exception {
    NodeConfig config =
        NodeConfig.parse(
            Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.listener.names", "CONTROLLER",
                "log.dirs", directory.toString()));
    var jmx = new JmxView(new JmxOptions(remote("port=1 authenticate=false")));
    try (Node node = Node.start(config, FormatOptions.NONE, List.of(jmx))) {
      assertThat(node.awaitReady()).isTrue();
      String address = "127.0.0.1:" + node.ports().get(new ListenerName("PLAINTEXT"));
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
        var client = new ManagementClient(admin, 60_000);
        // A report omits a broker that responds late.
        String report = "";
        for (int i = 0; i < 20 && !report.contains("JMX"); i++) {
          report = client.read(HealthReport.OPERATION, new NoParameters()).get().toString();
        }
        assertThat(report).contains("exposure", "JMX port accepts other hosts");
      }
    }
  }

  private static Properties remote(String options) {
    Properties system = new Properties();
    for (String option : options.split(" ")) {
      system.put(REMOTE + option.split("=")[0], option.split("=")[1]);
    }
    return system;
  }
}
