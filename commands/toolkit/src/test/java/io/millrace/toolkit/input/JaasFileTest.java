package io.millrace.toolkit.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.security.NodeCredentials;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.security.auth.login.Configuration;
import org.apache.kafka.common.network.ListenerName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JaasFileTest {

  private static final String PROPERTY = "java.security.auth.login.config";
  private static final String SECTION =
      """
      KafkaServer {
        org.apache.kafka.common.security.plain.PlainLoginModule required username="shared" password="p";
      };
      """;

  @TempDir Path directory;

  @AfterEach
  void reset() {
    System.clearProperty(PROPERTY);
    Configuration.setConfiguration(null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void theListenersSectionIsFoundAfterAByteOrderMark(String encoding) throws IOException {
    String text = "\uFEFFnodes." + SECTION.replace("shared", "jürgen") + SECTION;
    Files.writeString(file(), text.replace("\n", "\r\n"), Charset.forName(encoding));

    assertThat(credentials()).contains("jürgen");
  }

  @Test
  void aMissingFileIsNamed() {
    assertThatThrownBy(this::credentials)
        .hasMessageContainingAll(file().toString(), "No such file");
  }

  @Test
  void aMissingSectionIsNamed() throws IOException {
    Files.writeString(file(), SECTION.replace("Server", "Client"));

    assertThatThrownBy(this::credentials)
        .hasMessageContainingAll(file().toString(), "nodes.KafkaServer");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\uFEFF"})
  void aSyntaxErrorNamesItsLineButNoPassword(String mark) throws IOException {
    Files.writeString(file(), mark + SECTION.replace("\"p\"", "open sesame sesame"));

    assertThatThrownBy(this::credentials)
        .hasMessageContainingAll(file().toString(), "Line 2")
        .hasMessageNotContaining("sesame");
  }

  private Path file() {
    return directory.resolve("server jaas.conf");
  }

  private String credentials() {
    reset();
    System.setProperty(PROPERTY, file().toString());
    JaasFile.install(file().toString());
    return NodeCredentials.ofBroker(
            new ListenerName("NODES"), Map.of("sasl.mechanism.inter.broker.protocol", "PLAIN"))
        .toString();
  }
}
