package io.millrace.tiering.store;

import static io.millrace.tiering.store.StoreBench.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.server.log.remote.storage.LocalTieredStorage;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.apache.kafka.server.log.remote.storage.Transferer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PluginStoreTest {
  private static final String CLASS_NAME = "remote.log.storage.manager.class.name";

  private final Path directory;
  private final StoreBench bench;
  private final Map<String, String> settings;

  PluginStoreTest(@TempDir Path directory) {
    this.directory = directory;
    bench = new StoreBench(directory);
    settings =
        new HashMap<>(
            Map.of(
                "node.id",
                "1",
                CLASS_NAME,
                LocalTieredStorage.class.getName(),
                "rsm.config.dir",
                directory.toString()));
  }

  @AfterEach
  void close() {
    bench.close();
  }

  @Test
  void kafkasPluginKeepsASegmentAndLeavesNoScratchFiles() throws IOException {
    SegmentStore store = bench.open(settings);
    byte[] batches = StoreBench.bytes(200_000);
    var segment = bench.upload(store, batches);

    assertThat(bench.download(store, segment, 7, 70_000))
        .isEqualTo(Arrays.copyOfRange(batches, 7, 70_007));
    byte[] producers = await(then -> store.readIndex(segment, IndexType.PRODUCER_SNAPSHOT, then));
    assertThat(producers).isEqualTo(StoreBench.index(IndexType.PRODUCER_SNAPSHOT));
    assertThat(directory.resolve("scratch/plugin")).isEmptyDirectory();
    StoreBench.done(then -> store.delete(segment, then));
    assertThatThrownBy(() -> bench.download(store, segment, 0, 1))
        .hasCauseInstanceOf(NoSuchFileException.class);
  }

  /// Loses the last byte of each segment.
  public static final class Lossy implements Transferer {
    @Override
    public void transfer(File from, File to) throws IOException {
      byte[] bytes = Files.readAllBytes(from.toPath());
      Files.write(
          to.toPath(),
          Arrays.copyOf(bytes, bytes.length - (from.getName().endsWith(".log") ? 1 : 0)));
    }

    @Override
    public void transfer(ByteBuffer from, File to) throws IOException {
      Files.write(to.toPath(), from.array());
    }
  }

  @Test
  void anUploadThatCannotBeReadBackFails() {
    settings.put("rsm.config.transferer.class", Lossy.class.getName());

    assertThatThrownBy(() -> bench.upload(bench.open(settings), StoreBench.bytes(200_000)))
        .hasMessageContaining("ends early");
  }

  @Test
  void aMissingClassStopsTheStartWithTheRemedy() {
    settings.put(CLASS_NAME, "com.example.Missing");

    assertThatThrownBy(() -> bench.open(settings))
        .hasMessageContaining("remote.log.storage.manager.class.path");
  }
}
