package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The management dialogs in a browser. `-Dscreenshots=DIR` saves a picture of each.
@OnlyMillrace
class ConsoleActionsTest {
  private static final int PORT = FreePorts.chooseOne();

  @RegisterExtension
  static final Broker broker =
      Broker.judged()
          .with("console.listener", "127.0.0.1:" + PORT)
          .with("console.cluster.name", "test")
          .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
          .with("super.users", "User:ANONYMOUS;User:root");

  @TestFactory
  List<DynamicTest> everyDialogAppliesItsChange() {
    Admin admin = broker.clients().admin();
    var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096);
    Clients.get(
        admin
            .alterUserScramCredentials(
                List.of(new UserScramCredentialUpsertion("root", credential, "secret")))
            .all());
    broker
        .clients()
        .create(
            new NewTopic("orders", 1, (short) 1)
                .configs(Map.of("change.consent.required", "true")));
    broker.clients().produce(1_234, i -> new ProducerRecord<>("orders", "order " + i));
    broker.clients().commit("billing", new TopicPartition("orders", 0), 100);

    List<Browser.Check> checks =
        Browser.check(
            "actions.js", "http://127.0.0.1:" + PORT, System.getProperty("screenshots", ""));

    assertThat(checks).isNotEmpty();
    return checks.stream().map(Browser.Check::asTest).toList();
  }
}
