package io.millrace.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.plan.Risk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectRisksTest {
  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:8083, group.id, g, false, 0",
    "http://127.0.0.1:8083, rest.extension.classes, '', true, 1",
    "http://:8083, rest.extension.classes, Basic, true, 0",
    "http://:8083, listeners.https.ssl.client.auth, required, false, 0",
    "https://:8083, listeners.https.ssl.client.auth, requested, false, 0",
    "https://:8083, listeners.https.ssl.client.auth, required, true, 0"
  })
  void aListenerGetsAPasswordUnlessTheUserChooses(
      String url, String key, String value, boolean chosen, int risks) {
    var properties = Map.of("listeners", url, key, value);

    assertThat(ConnectRisks.choosesAuthentication(properties)).isEqualTo(chosen);
    assertThat(ConnectRisks.ofWorker(properties)).hasSize(risks);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "millrace:", "#millrace:secret"})
  void aFileWithoutCredentialsStopsTheStart(String text, @TempDir Path directory)
      throws IOException {
    var credentials = new RestCredentials(Files.writeString(directory.resolve("rest"), text));

    assertThatThrownBy(() -> credentials.require(new TreeMap<>()))
        .hasMessageContaining("USER:PASSWORD");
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
