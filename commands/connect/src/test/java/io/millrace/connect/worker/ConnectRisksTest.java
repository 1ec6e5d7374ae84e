package io.millrace.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.plan.Risk;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectRisksTest {
  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:8083, group.id, g, 0",
    "http://[::1]:8083, group.id, g, 0",
    "http://localhost.example:8083, group.id, g, 1",
    "http://:8083, rest.extension.classes, Basic, 0",
    "http://:8083, listeners.https.ssl.client.auth, required, 1",
    "https://:8083, listeners.https.ssl.client.auth, requested, 1",
    "https://:8083, listeners.https.ssl.client.auth, required, 0"
  })
  void aReachableListenerNeedsAuthentication(String url, String key, String value, int risks) {
    assertThat(ConnectRisks.ofWorker(Map.of("listeners", url, key, value))).hasSize(risks);
  }

  @Test
  void onlyLiteralSecretsAreRisks() {
    var config =
        Map.of("a.password", "hunter2", "b.password", "${env:B}", "transforms.drop.headers", "id");

    assertThat(ConnectRisks.ofConnector(config).stream().map(Risk::describe))
        .singleElement()
        .asString()
        .contains("a.password")
        .doesNotContain("hunter2");
  }
}
