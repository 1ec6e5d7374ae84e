package io.millrace.acceptance.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The only replica of a partition has a corrupt batch.
@OnlyMillrace
class CorruptConsoleTest {
  private static final int PORT = FreePorts.chooseOne();
  private static final String GAUGE = "millrace_scrub_unrepaired_ranges ";

  @RegisterExtension
  static final LocalCluster CLUSTER =
      LocalCluster.ofOne(
          Suite.scratchDirectory("corrupt-console"),
          "console.listener=127.0.0.1:" + PORT,
          "metrics.listener=127.0.0.1:" + PORT,
          "log.scrub.interval.ms=1000");

  private final ConsoleCalls console = new ConsoleCalls(PORT);

  @Test
  void corruptRecordsAreATroubleUntilTheyAreDeleted() throws Exception {
    try (Clients clients = new Clients(CLUSTER.bootstrap())) {
      var partition = new TopicPartition(clients.topic("orders", 1), 0);
      try (Producer<String, String> producer = clients.producer()) {
        for (String value : List.of("first", "second", "third")) {
          Clients.get(producer.send(new ProducerRecord<>(partition.topic(), value)));
        }
      }
      Path segment =
          CLUSTER.directory().resolve("node-1/" + partition + "/00000000000000000000.log");
      try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
        file.seek(Files.readString(segment, ISO_8859_1).indexOf("second"));
        file.write('S');
      }

      console.answers("overview", "Offsets 1 to 1 of " + partition + " are corrupt on broker");
      console.answers("topics?only=trouble", "\"matching\":1");
      assertThat(console.metrics()).contains(GAUGE + 1);
      assertThat(CLUSTER.millrace("health", "--strict"))
          .contains("can be written and read, except for corrupt records")
          .contains("warning  offsets 1 to 1 of " + partition + " are corrupt on broker");

      clients.trim(partition, 2);
      console.answers("overview", "All is well.");
      assertThat(console.metrics()).contains(GAUGE + 0);
    }
  }
}
