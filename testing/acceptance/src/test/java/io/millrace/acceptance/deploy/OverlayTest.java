package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with its data on overlayfs, as in a container without a volume. It has the tag of the
/// container tests, because it needs root too.
@OnlyMillrace
@Tag("podman")
class OverlayTest {
  private static final int RECORDS = 400;
  private static final int RECORD_BYTES = 250_000;

  @TempDir Path directory;

  @Test
  void cachedRecordsAreReadOnce() throws IOException {
    shell(
        "mkdir lower upper work merged && mount -t overlay overlay -o lowerdir=lower,upperdir=upper,workdir=work merged");
    LocalCluster node = LocalCluster.ofOne(directory.resolve("merged/node"));
    try {
      node.start();
      try (var clients = new Clients(node.bootstrap());
          var producer = clients.producer()) {
        String topic = clients.topic("stacked", 1);
        for (int i = 0; i < RECORDS; i++) {
          Clients.get(producer.send(new ProducerRecord<>(topic, "x".repeat(RECORD_BYTES))));
        }
        long before = bytesRead(node);

        assertThat(clients.readAll(topic)).hasSize(RECORDS);

        assertThat((double) (bytesRead(node) - before) / (RECORDS * RECORD_BYTES))
            .isBetween(0.9, 1.5);
      } finally {
        node.stop();
      }
    } finally {
      shell("umount --lazy merged");
    }
  }

  private static long bytesRead(LocalCluster node) throws IOException {
    Path counters = Path.of("/proc", node.nodes().getFirst().path("pid").asText(), "io");
    return Long.parseLong(Files.readAllLines(counters).getFirst().replace("rchar: ", ""));
  }

  private void shell(String script) {
    Program.ofSystem("sh", "dash", "-c", script).in(directory).run().expectSuccess();
  }
}
