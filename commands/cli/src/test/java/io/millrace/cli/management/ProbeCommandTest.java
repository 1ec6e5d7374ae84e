package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.CommandRun;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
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

  @Test
  void exportsAnOutageThatPrecedesItsStart() throws Exception {
    try (var refusing = new Socket()) {
      refusing.bind(new InetSocketAddress("127.0.0.1", 0));
      String listener;
      try (var free = new ServerSocket(0)) {
        listener = "127.0.0.1:" + free.getLocalPort();
      }
      String[] command = {
        "probe", "-b", "127.0.0.1:" + refusing.getLocalPort(), "--listener", listener
      };
      Thread probe = Thread.ofPlatform().start(() -> CommandRun.withInput("", command));
      try {
        ManagedNode.await(() -> scrape(listener).contains("failures_total{broker=\"-1\""));
      } finally {
        probe.interrupt();
        probe.join();
      }
    }
  }

  private static String scrape(String listener) throws IOException {
    try (var in = URI.create("http://" + listener + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (ConnectException _) {
      return "";
    }
  }
}
