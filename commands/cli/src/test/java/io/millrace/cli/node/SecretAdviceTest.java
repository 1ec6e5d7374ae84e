package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Secrets that others can read are named by their place, never by their value.
class SecretAdviceTest {
  @TempDir Path directory;

  private Path file(String name, String permissions) throws IOException {
    Path file = Files.createFile(directory.resolve(name));
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
  }

  @Test
  void filesThatOthersCanReadAreNamed() throws IOException {
    Path config = file("server.properties", "rw-r--r--");
    Path open = file("open.pem", "rw-r--r--");
    Path closed = file("closed.pem", "rw-r-----");

    List<String> advice =
        SecretAdvice.on(
            config,
            Map.of(
                "ssl.keystore.location", closed.toString(),
                "listener.name.clients.ssl.keystore.location", open.toString(),
                "ssl.key.password", "sesame"),
            List.of("num.partitions=3"));

    assertThat(advice)
        .containsExactly(
            "Other users can read " + config + ", which holds secrets: chmod o-r " + config,
            "Other users can read " + open + ", which holds secrets: chmod o-r " + open);
  }

  @Test
  void aFileOfAnotherOwnerStaysReadableForTheNode() throws IOException {
    Path config = file("server.properties", "rw-r--r--");
    int service = (Integer) Files.getAttribute(config, "unix:uid") + 1;

    assertThat(SecretAdvice.remedy(config, service, 997))
        .isEqualTo("chgrp 997 " + config + " && chmod g+r,o-r " + config);
  }

  @Test
  void aFileWithoutSecretsMayBeReadByAll() throws IOException {
    assertThat(
            SecretAdvice.on(
                file("server.properties", "rw-r--r--"),
                Map.of("log.dirs", "/data", "ssl.truststore.location", "/ca.pem"),
                List.of()))
        .isEmpty();
  }

  @Test
  void argumentsAreNoPlaceForSecrets() {
    assertThat(
            SecretAdvice.on(
                null, Map.of(), List.of("listener.name.c.plain.sasl.jaas.config=x y=\"sesame\";")))
        .singleElement()
        .asString()
        .contains("listener.name.c.plain.sasl.jaas.config")
        .doesNotContain("sesame");
  }
}
