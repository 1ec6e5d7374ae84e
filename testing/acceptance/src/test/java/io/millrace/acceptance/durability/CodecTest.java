package io.millrace.acceptance.durability;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.SmallDisk;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.junit.jupiter.api.Test;

/// Codecs with native libraries on a host where nothing in `/tmp` may be executed.
@OnlyMillrace
class CodecTest {

  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact");

  @Test
  void allCodecsWorkWhereTemporaryFilesCannotBeExecuted() {
    try (SmallDisk disk = SmallDisk.withoutExecution();
        NodeProcess node = NodeProcess.single(1).on(disk).jvmOptions(temporaryFilesOn(disk))) {
      node.serve();
      Clients clients = node.clients();
      String compacted = clients.topic("compacted", 1, COMPACTED);
      for (String codec : CODECS) {
        send(clients, compacted, codec);
        if (!codec.equals("none")) {
          String converted = clients.topic("to-" + codec, 1, Map.of("compression.type", codec));
          CODECS.forEach(source -> send(clients, converted, source));
          assertThat(clients.readAll(converted)).hasSize(CODECS.size());
        }
      }
      assertThat(clients.readAll(compacted)).hasSize(CODECS.size());
      assertThat(node.output()).doesNotContain("cannot be used");
      node.stop();
    }
  }

  @Test
  void aMissingLibraryCostsOnlyWhatNeedsIt() {
    try (SmallDisk disk = SmallDisk.withoutExecution();
        NodeProcess node =
            NodeProcess.single(1)
                .on(disk)
                .jvmOptions(
                    temporaryFilesOn(disk)
                        + " -DZstdNativePath=/missing/libzstd-jni.so"
                        + " -Dorg.xerial.snappy.lib.path=/missing")) {
      node.serve();
      Await.untilTrue(
          "the start names both",
          () ->
              node.output().contains("zstd cannot be used")
                  && node.output().contains("Failed to load the native library of snappy-java"));
      Clients clients = node.clients();
      String plain = clients.topic("plain", 1);

      for (int i = 0; i < 3; i++) {
        assertThatThrownBy(() -> send(clients, plain, "zstd"))
            .isInstanceOf(UnsupportedCompressionTypeException.class);
        for (String codec : List.of("none", "gzip", "snappy", "lz4")) {
          send(clients, plain, codec);
        }
      }
      assertThat(clients.readAll(plain)).hasSize(12);

      // snappy-java falls back to its Java implementation.
      String converted = clients.topic("to-snappy", 1, Map.of("compression.type", "snappy"));
      send(clients, converted, "gzip");
      assertThat(clients.readAll(converted)).hasSize(1);
      node.stop();
    }
  }

  private static String temporaryFilesOn(SmallDisk disk) {
    return "-Djava.io.tmpdir=" + disk.directory();
  }

  private static void send(Clients clients, String topic, String codec) {
    try (Producer<String, String> producer = clients.producer("compression.type", codec)) {
      get(producer.send(new ProducerRecord<>(topic, "key", codec)));
    }
  }
}
