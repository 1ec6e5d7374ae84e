package io.millrace.security;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.security.CredentialProvider;
import org.junit.jupiter.api.Test;

/// What is wrong with users in a listener's settings.
class SaslMechanismsTest {

  @Test
  void aPasswordWithoutQuotesIsNotRepeated() {
    Map<String, ?> settings =
        Map.of(
            "sasl.enabled.mechanisms",
            List.of("PLAIN"),
            "plain.sasl.jaas.config",
            new Password(PlainLoginModule.class.getName() + " required user_a=open sesame;"));

    assertThatThrownBy(() ->
            new SaslMechanisms(
                new ListenerName("CLIENTS"),
                settings,
                new CredentialProvider(
                    ScramMechanism.mechanismNames(),
                    new DelegationTokenCache(ScramMechanism.mechanismNames()))))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("plain.sasl.jaas.config is missing or wrong")
        .extracting(Throwable::getMessage)
        .asString()
        .doesNotContain("sesame");
  }
}
