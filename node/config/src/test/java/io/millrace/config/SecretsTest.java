package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.text.Secrets;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.QueueSettings;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {

  @Test
  void aSettingIsSecretIfItsTypeIsPasswordUnlessItHoldsCertificates() {
    Set<String> others = new TreeSet<>();
    Stream.of(
            AbstractKafkaConfig.CONFIG_DEF.configKeys(),
            GroupConfig.CONFIG_DEF.configKeys(),
            LogConfig.configKeys(),
            ClientMetricsConfigs.configDef().configKeys(),
            QueueSettings.DEFINITIONS.configKeys(),
            AddedTopicSettings.TOPIC_KEYS,
            SettingCatalog.KEYS)
        .flatMap(keys -> keys.values().stream())
        .filter(key -> (key.type == ConfigDef.Type.PASSWORD) != Secrets.has(key.name))
        .forEach(key -> others.add(key.name.replaceFirst("^export\\.\\w+\\.", "")));

    assertThat(others)
        .containsExactly("ssl.keystore.certificate.chain", "ssl.truststore.certificates");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "listener.name.secret.ssl.keystore.type",
        "listener.name.passwords.sasl.enabled.mechanisms",
        "listener.name.passwords.scram-sha-512.connections.max.reauth.ms",
        "link.remote.eu.sasl.oauthbearer.client.credentials.client.id"
      })
  void theTypeAlsoDecidesForAListenerOrARemote(String name) {
    assertThat(Secrets.has(name)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "listener.name.clients.plain.sasl.jaas.config",
        "link.remote.eu.ssl.key.password",
        "com.example.vault.token",
        "ssl.keystore.pasword",
        "ssl.key.passwd",
        "com.example.Secret"
      })
  void soAreThoseThatKafkaDoesNotKnow(String name) {
    assertThat(Secrets.has(name)).isTrue();
    assertThat(new ConfigProblem(name, "sesame", "it is wrong", "Mend it").describe())
        .doesNotContain("sesame");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ssl.keystore.location", "log.dirs", "super.users", "num.partitions"})
  void whatHelpsToMendAMistakeIsShown(String name) {
    assertThat(new ConfigProblem(name, "value", "it is wrong", "Mend it").describe())
        .contains("value");
  }
}
