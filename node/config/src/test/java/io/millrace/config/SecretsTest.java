package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.text.Secrets;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Secrets are known by the names of their properties.
class SecretsTest {

  @Test
  void allOfKafkasPasswordsAreSecretsButPublicCertificates() {
    Set<String> open = new TreeSet<>();
    AbstractKafkaConfig.CONFIG_DEF
        .configKeys()
        .forEach((name, key) -> {
          if (key.type == ConfigDef.Type.PASSWORD && !Secrets.has(name)) {
            open.add(name);
          }
        });

    assertThat(open)
        .containsExactly("ssl.keystore.certificate.chain", "ssl.truststore.certificates");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "listener.name.clients.plain.sasl.jaas.config",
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
