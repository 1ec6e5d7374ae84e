package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A mistake behind a listener prefix has the same consequence as one without a prefix.
class ListenerKeysTest {

  private static NodeConfig parse(String key, String value) throws InvalidConfiguration {
    return NodeConfig.parse(
        Map.of(
            "listeners",
            "INTERNAL://:1,S://:2,SASL_SSL://:3,CONTROLLER://:4",
            "listener.security.protocol.map",
            "INTERNAL:SSL,S:SSL,SASL_SSL:SASL_SSL,CONTROLLER:SSL",
            "inter.broker.listener.name",
            "INTERNAL",
            key,
            value));
  }

  @ParameterizedTest
  @CsvSource({
    "listener.name.s.ssl.client.auht, s.ssl.client.auth",
    "listener.name.S.ssl.client.auth, s.ssl.client.auth",
    "listener.name.S.ssl.client.auht, s.ssl.client.auth",
    "LISTENER_NAME_S_SSL_CLIENT_AUTH, s.ssl.client.auth",
    "listeners.name.s.ssl.client.auth, s.ssl.client.auth",
    "listener.s.ssl.client.auth, s.ssl.client.auth",
    "listener.name.intrenal.ssl.client.auth, internal.ssl.client.auth",
    "listener.name.sasl.ssl.ssl.client.auth, sasl_ssl.ssl.client.auth",
    "listener.name.sasl_ssl.PLAIN.sasl.jaas.config, sasl_ssl.plain.sasl.jaas.config",
    "listener.name.sasl_ssl.scram_sha_512.sasl.jas.config, sasl_ssl.scram-sha-512.sasl.jaas.config"
  })
  void aMisspelledSecuritySettingStopsTheStart(String key, String meant) {
    assertThatThrownBy(() -> parse(key, "required"))
        .isInstanceOf(InvalidConfiguration.class)
        .hasMessageContainingAll(key, "Write listener.name." + meant);
  }

  @ParameterizedTest
  @CsvSource({
    "listener.name.s.ssl.client.auth, requierd",
    "listener.name.s.ssl.client.auth, REQUIRED",
    "listener.name.s.max.connections, -1",
    "listener.name.sasl_ssl.plain.connections.max.reauth.ms, 1h",
    "listener.name.sasl_ssl.plain.sasl.server.callback.handler.class, com.example.Missing"
  })
  void anInvalidValueStopsTheStart(String key, String value) {
    assertThatThrownBy(() -> parse(key, value))
        .isInstanceOf(InvalidConfiguration.class)
        .hasMessageContaining(key);
  }

  @ParameterizedTest
  @CsvSource({
    "listener.name.s.max.conections",
    "listener.name.S.max.connections",
    "listener.name.s.ssl.setting.of.a.plugin",
    "listener.name.external.ssl.keystore.location"
  })
  void anyOtherKeyWithoutEffectIsNamedInAWarning(String key) throws InvalidConfiguration {
    assertThat(parse(key, "1").warnings()).anyMatch(warning -> warning.contains(key));
  }

  @ParameterizedTest
  @CsvSource({
    "listener.name.s.ssl.client.auth, required",
    "listener.name.s.ssl.cipher.suites, ''",
    "listener.name.sasl_ssl.scram-sha-256.connections.max.reauth.ms, 1000"
  })
  void aCorrectOverrideIsAccepted(String key, String value) throws InvalidConfiguration {
    assertThat(parse(key, value).warnings()).noneMatch(warning -> warning.contains(key));
  }
}
