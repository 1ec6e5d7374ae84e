package io.millrace.network.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.security.Caller;
import java.net.InetAddress;
import java.util.Set;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebootstrapRuleTest {
  @ParameterizedTest
  @CsvSource({
    "PRODUCE, CLIENTS, bob, app, librdkafka, true",
    "METADATA, OTHER, alice, , librdkafka, true",
    "METADATA, OTHER, bob, app, librdkafka, false",
    "SASL_HANDSHAKE, CLIENTS, alice, app, librdkafka, false",
    "FETCH, CLIENTS, alice, follower, millrace, false",
    "METADATA, CLIENTS, alice, millrace-cli, apache-kafka-java, false",
    "METADATA, CLIENTS, alice, console-1, apache-kafka-java, false",
    "METADATA, CLIENTS, alice, console-producer, apache-kafka-java, true"
  })
  void selectsByListenerOrPrincipalAndExemptsMillrace(
      ApiKeys api,
      String listener,
      String user,
      String clientId,
      String software,
      boolean expected) {
    var caller =
        new Caller(
            api,
            new KafkaPrincipal("User", user),
            new ListenerName(listener),
            SecurityProtocol.SASL_SSL,
            InetAddress.getLoopbackAddress(),
            clientId,
            new ClientInformation(software, "1"));

    assertThat(new RebootstrapRule(Set.of("CLIENTS"), Set.of("User:alice")).appliesTo(caller))
        .isEqualTo(expected);
  }
}
