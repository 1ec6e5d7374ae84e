package io.millrace.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.export.event.LogEvent;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFormatTest {

  private static LogEvent event(String message, @Nullable Throwable thrown) {
    return new LogEvent(
        1_766_327_528_123L, "WARN", "loop-1", "io.millrace.server.Node", message, thrown);
  }

  @Test
  void kafkasFormIsWhatFilebeatReads() {
    // Its pipeline: time in brackets, level, text, the class in parentheses at the end of the line.
    assertThat(LogFormat.KAFKA.form("1").format(event("ready on 9092", null)))
        .matches(
            "\\[20\\d\\d-\\d\\d-\\d\\d \\d\\d:\\d\\d:08,123] WARN ready on 9092"
                + " \\(io\\.millrace\\.server\\.Node\\)\n");
  }

  @Test
  void ecsIsOneJsonObjectALineWhateverTheTextHolds() throws Exception {
    String text = "client \"x\\\"\n{\"log.level\":\"ERROR\"}\u0000\ud800 ünï🎉";
    String line =
        LogFormat.ECS.form("7").format(event(text, new IllegalStateException("disk\ngone")));

    assertThat(line).startsWith("{\"@timestamp\":\"2025-12-21T14:32:08.123Z\",\"log.level\":");
    assertThat(line.indexOf('\n')).isEqualTo(line.length() - 1);
    JsonNode json = new ObjectMapper().readTree(line);
    assertThat(json.path("message").asText()).isEqualTo(text);
    assertThat(json.path("log.level").asText()).isEqualTo("WARN");
    assertThat(json.path("service.node.name").asText()).isEqualTo("7");
    assertThat(json.path("error.message").asText()).isEqualTo("disk\ngone");
    assertThat(json.path("error.stack_trace").asText()).contains("\tat io.millrace");
  }

  @Test
  void noTextLooksLikeAnotherEvent() {
    String forged = "client a\n[2026-12-21 14:32:08,123] ERROR all is lost (kafka.Kafka)\u001b[2J";
    for (LogFormat format : new LogFormat[] {LogFormat.TEXT, LogFormat.KAFKA}) {
      String lines =
          format.form("1").format(event(forged, new IllegalStateException("x\n2026-12-21 lost")));
      assertThat(lines).contains("\n    [2026-12-21", "\n    2026-12-21 lost", "\\u001b[2J");
      assertThat(lines).doesNotContain("\u001b");
    }
  }

  @Test
  void aFullFileMakesRoomForANewOneBetweenLines(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("logs/node.log");
    ProcessLoggers loggers = new ProcessLoggers();
    loggers.configure(System.err, Map.of("root", LogLevel.INFO));
    try (var rotating = new RotatingFile(file, 4_096, 3)) {
      loggers.write(new PrintStream(rotating, false, StandardCharsets.UTF_8), LogFormat.ECS, "1");
      for (int i = 0; i < 100; i++) {
        loggers.getLogger("a").info("line {}", i);
      }
    }
    assertThat(Files.list(dir.resolve("logs")).map(each -> each.getFileName().toString()))
        .containsExactlyInAnyOrder("node.log", "node.log.1", "node.log.2");
    String last = Files.readString(file.resolveSibling("node.log.1")) + Files.readString(file);
    assertThat(last.lines()).allMatch(line -> line.startsWith("{") && line.endsWith("}"));
    assertThat(last).contains("\"line 99\"");
    assertThat(Files.size(file.resolveSibling("node.log.1"))).isBetween(4_096L, 4_500L);
  }
}
