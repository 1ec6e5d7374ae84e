package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.toolkit.ExitCode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProbeCommandTest {
  private static final String PROBE = "millrace probe --duration 1 --max-delay 2s";
  @TempDir Path directory;

  @Test
  void coversAnAddedBrokerAndKeepsOutOfOtherTopics() throws Exception {
    try (var node = new ManagedNode(directory, Map.of("change.consent.required", "true"))) {
      JsonNode first = node.json(PROBE);
      assertThat(first.findValuesAsText("operation"))
          .containsExactly("produce", "consume", "commit");
      assertThat(first.path("p50_ms").asDouble()).isPositive();
      assertThat(node.run("millrace config describe topic __millrace_probe").out())
          .containsPattern("trash.enable\\W+false");

      try (var _ = node.addBroker()) {
        ManagedNode.await(() -> node.json(PROBE).findValuesAsText("broker").contains("2"));
      }
      assertThat(node.run(PROBE + " --topic orders").status()).isEqualTo(ExitCode.USAGE);
    }
  }
}
