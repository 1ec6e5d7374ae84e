package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Settings are found for a node of this machine, as long as it runs.
class RunningNodesTest {
  @TempDir Path directory;

  @Test
  void aNodeThatRunsIsFoundByItsLocalNames() throws IOException {
    Path settings = Files.writeString(directory.resolve("client.properties"), "a=b");
    RunningNodes nodes = new RunningNodes(directory.resolve("running"));
    nodes.announce(9092, settings);

    assertThat(nodes.settings("127.0.0.1:9092")).isEqualTo(settings);
    assertThat(nodes.settings("localhost:9092")).isEqualTo(settings);
    assertThat(nodes.settings("127.0.0.1:9093")).isNull();
    assertThat(nodes.settings("example.com:9092")).isNull();
    assertThat(nodes.settings("127.0.0.1:../9092")).isNull();
    assertThat(nodes.settings("127.0.0.1:9092,127.0.0.1:9093")).isNull();
  }

  @Test
  void aNodeThatHasEndedIsForgotten() throws IOException {
    Path settings = Files.writeString(directory.resolve("client.properties"), "a=b");
    Path running = Files.createDirectories(directory.resolve("running"));
    Files.writeString(
        running.resolve("9092.properties"),
        "settings=%s\npid=%d\nstarted=2001-01-01T00:00:00Z\n"
            .formatted(settings, ProcessHandle.current().pid()));

    assertThat(new RunningNodes(running).settings("127.0.0.1:9092")).isNull();
  }
}
