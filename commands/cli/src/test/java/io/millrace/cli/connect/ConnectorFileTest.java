package io.millrace.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectorFileTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name=bücher\r\ntasks.max = 2\r\n",
        "{\"name\": \"bücher\", \"tasks.max\": 2}",
        "\n{\"name\": \"bücher\", \"config\": {\"tasks.max\": \"2\"}, \"tasks\": []}"
      })
  void readsEachFormatInEachEncoding(String text) throws IOException {
    for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
      Path file = Files.writeString(directory.resolve("connector"), text, charset);
      assertThat(ConnectorFile.read(file)).isEqualTo(Map.of("name", "bücher", "tasks.max", "2"));
    }
  }

  @Test
  void rejectsAConnectorThatMustNotStart() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("connector.json"),
            "{\"initial_state\": \"STOPPED\", \"config\": {}}");
    assertThatThrownBy(() -> ConnectorFile.read(file)).hasMessageContaining("initial_state");
  }

  @Test
  void aSyntaxErrorNamesTheLineButNotItsContent() throws IOException {
    Path file = Files.writeString(directory.resolve("connector.json"), "{\n\"password\": hunter2}");
    assertThatThrownBy(() -> ConnectorFile.read(file))
        .hasMessageEndingWith("line 2")
        .hasMessageNotContaining("hunter2");
  }
}
