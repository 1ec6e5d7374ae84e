package io.millrace.acceptance.console;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Smoke;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Answers of a console that need no browser.
@OnlyMillrace
@Smoke
class ConsoleCallsTest {
  private static final int PORT = FreePorts.chooseOne();

  @RegisterExtension
  static final Broker broker = Broker.judged().with("console.listener", "127.0.0.1:" + PORT);

  private final ConsoleCalls console = new ConsoleCalls(PORT);

  @Test
  void aPlanWarnsOfLossByTheDefaultThatWasSetInTheRunningCluster() {
    String topic = broker.clients().topic("kept", 1);
    var forEver =
        new AlterConfigOp(new ConfigEntry("log.retention.ms", "-1"), AlterConfigOp.OpType.SET);
    var allBrokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    broker.clients().alter(allBrokers, forEver);

    console.plans(
        "'kind':'set','topic':'" + topic + "','key':'retention.ms','value':'1209600000'",
        "Records older than 14 d are deleted");
  }

  @Test
  void theSearchFieldLeadsToAKeyWithABlank() {
    String topic = broker.clients().topic("cities", 1);
    try (Producer<String, String> producer = broker.clients().producer()) {
      producer.send(new ProducerRecord<>(topic, "New York", "found"));
    }
    String query = "q=key%3A%22New%20York%22";

    console.answers("find?q=New+York", query);
    console.answers("messages?topic=" + topic + "&" + query, "\"text\":\"found\"");
  }
}
