package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import io.millrace.log.format.BatchHeader;
import io.millrace.toolkit.ExitCode;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A stored batch has a valid checksum and invalid gzip data, which earlier releases accepted.
class UnreadableBatchTest {

  @Test
  void consumePrintsTheRecordsBeforeItAndNamesItsOffset(@TempDir Path dir) throws Exception {
    try (var node = new ManagedNode(dir);
        var producer =
            new KafkaProducer<>(
                node.connection(), new StringSerializer(), new StringSerializer())) {
      node.createTopic("orders", 1);
      // Too large for the cache of recent appends.
      for (String value : List.of("first", "x".repeat(100_000), "third")) {
        producer.send(new ProducerRecord<>("orders", value)).get();
      }
      Path segment = dir.resolve("node-1/orders-0/00000000000000000000.log");
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
      int second = BatchHeader.sizeInBytes(bytes, 0);
      int size = BatchHeader.sizeInBytes(bytes, second);
      BatchHeader.setRecords(bytes, second, size, 1, 1);
      BatchHeader.seal(bytes, second, size, new CRC32C());
      Files.write(segment, bytes.array(), StandardOpenOption.WRITE);

      CommandRun run = node.run("millrace consume orders --from-beginning -e");

      assertThat(run.status()).isEqualTo(ExitCode.FAILED);
      assertThat(run.out()).contains("first").doesNotContain("third");
      assertThat(run.err()).contains("the batch at offset 1 of orders-0 cannot be read");
      assertThat(node.run("millrace consume orders --offset 2 -e").out()).contains("third");

      node.run("millrace config set group workers share.auto.offset.reset=earliest --execute");
      CommandRun shared = node.run("millrace consume orders --share-group workers -n 3");
      assertThat(shared.status()).isEqualTo(ExitCode.FAILED);
      assertThat(shared.err()).contains("the batch at offset 1 of orders-0 cannot be read");
    }
  }
}
