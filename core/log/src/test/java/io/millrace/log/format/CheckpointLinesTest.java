package io.millrace.log.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.storage.internals.checkpoint.OffsetCheckpointFile;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointLinesTest {

  private static final Path FILE = Path.of("replication-offset-checkpoint");

  private final byte[] content = CheckpointLines.write(List.of("flights 0 1007", "flights 1 12"));

  @Test
  void anyFlippedBitIsNoticed() throws MalformedFileException {
    assertThat(CheckpointLines.read(FILE, content, 3))
        .containsExactly(
            new String[] {"flights", "0", "1007"}, new String[] {"flights", "1", "12"});
    for (int bit = 0; bit < 8 * content.length; bit++) {
      byte[] corrupt = content.clone();
      corrupt[bit / 8] ^= (byte) (1 << bit % 8);
      assertThatThrownBy(() -> CheckpointLines.read(FILE, corrupt, 3))
          .as("bit %d", bit)
          .isInstanceOf(MalformedFileException.class);
    }
  }

  @Test
  void aFileOfKafkaIsRead() throws MalformedFileException {
    byte[] kafkas = "0\n1\nflights 0 1007\n".getBytes(StandardCharsets.UTF_8);
    assertThat(CheckpointLines.read(FILE, kafkas, 3))
        .containsExactly(new String[] {"flights", "0", "1007"});
  }

  @Test
  void kafkaReadsOurs(@TempDir Path folder) throws IOException {
    Path file = folder.resolve(FILE);
    Files.write(file, content);
    assertThat(new OffsetCheckpointFile(file.toFile(), new LogDirFailureChannel(1)).read())
        .isEqualTo(
            Map.of(new TopicPartition("flights", 0), 1007L, new TopicPartition("flights", 1), 12L));
  }
}
