package io.millrace.acceptance.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The tools of Kafka 4.3, as somebody has them who upgrades the brokers first.
class ToolsOfTheReleaseBeforeTest {
  @RegisterExtension static final Broker broker = Broker.judged();

  private static String run(String tool, String... arguments) {
    return Program.ofJava(
            Suite.classPathOfTheReleaseBefore(),
            tool,
            Stream.concat(Stream.of("--bootstrap-server", broker.bootstrap()), Stream.of(arguments))
                .toArray(String[]::new))
        .run()
        .expectSuccess()
        .out();
  }

  @Test
  void makeConfigureAndDescribeATopic() {
    String topic = Suite.unique("earlier");
    run("org.apache.kafka.tools.TopicCommand", "--create", "--topic", topic, "--partitions", "3");
    run(
        "kafka.admin.ConfigCommand",
        "--alter",
        "--topic",
        topic,
        "--add-config",
        "retention.ms=1234567");

    assertThat(run("org.apache.kafka.tools.TopicCommand", "--describe", "--topic", topic))
        .contains("PartitionCount: 3", "retention.ms=1234567");
  }

  @Test
  void describeAndDeleteAGroup() {
    String topic = broker.clients().topic("earlier-group", 1);
    String group = Suite.unique("earlier-group");
    String tool = "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand";
    run(tool, "--group", group, "--topic", topic, "--reset-offsets", "--to-latest", "--execute");

    assertThat(run(tool, "--describe", "--group", group)).contains(topic);
    assertThat(run(tool, "--delete", "--group", group)).contains("was successful");
  }

  @Test
  void lookAtTheCluster() {
    assertThat(run("org.apache.kafka.tools.FeatureCommand", "describe"))
        .contains("Feature: metadata.version");
    assertThat(run("org.apache.kafka.tools.MetadataQuorumCommand", "describe", "--status"))
        .contains("LeaderId:");
    assertThat(run("org.apache.kafka.tools.BrokerApiVersionsCommand"))
        .containsPattern("ApiVersions\\(18\\): 0 to 5 \\[usable: 4\\]");
  }
}
