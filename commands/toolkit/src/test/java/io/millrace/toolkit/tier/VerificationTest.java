package io.millrace.toolkit.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.controller.TopicOrigin;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.real.RealWorld;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentContent;
import io.millrace.tiering.store.SegmentStore;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.open.SegmentStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Removes or damages objects of a topic with two partitions.
class VerificationTest {

  @TempDir Path directory;
  private Path folder;
  private OpenStore store;

  @BeforeEach
  void fill() throws IOException {
    folder = directory.resolve("store");
    StoreSettings settings = new StoreSettings(Map.of(StoreSettings.STORE, "file:" + folder));
    try (RealWorld world = RealWorld.builder().loops(1).build()) {
      SegmentStore writer = SegmentStores.ofObjects(settings, world);
      DiskFile batches = world.disk().open(Files.write(directory.resolve("segment"), new byte[9]));
      var content =
          new SegmentContent(
              batches,
              Stream.of(IndexType.values())
                  .collect(Collectors.toMap(type -> type, _ -> new byte[8])));
      for (int partition = 0; partition < 2; partition++) {
        var id = new TopicIdPartition(new Uuid(1, 2), partition, "orders");
        var segment =
            new RemoteLogSegmentMetadata(
                RemoteLogSegmentId.generateNew(id), 0, 9, 0, 1, 0, 9, Map.of(0, 0L));
        var manifest =
            new PartitionManifest(
                id,
                0,
                2,
                1,
                new TreeMap<>(Map.of("remote.storage.enable", "true")),
                new TreeMap<>(Map.of("retention.ms", "-1")),
                0,
                List.of(segment),
                List.of(),
                0);
        OpenStore.<Done>await(then -> writer.metadata().claim(id, "cluster", 0, false, then));
        OpenStore.<Done>await(then ->
            writer.upload(segment, content, then.after(_ -> writer.writeManifest(manifest, then))));
      }
      batches.release();
      writer.close();
    }
    store = new OpenStore(settings);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void namesEachObjectThatIsDamagedOrMissing() throws IOException {
    assertThat(problems()).isEmpty();
    assertThat(keys(".*")).hasSize(16);
    for (String key : keys(".*")) {
      Path object = folder.resolve(key);
      byte[] intact = Files.readAllBytes(object);
      Files.write(object, Arrays.copyOf(intact, intact.length - 1));
      assertThat(problems()).contains(key + " is damaged");
      Files.delete(object);
      assertThat(problems())
          .contains(
              "is missing", key.startsWith("segments/") ? key : key.replaceFirst("[^/]+$", ""));
      Files.write(object, intact);
    }
  }

  @ParameterizedTest
  @CsvSource({
    ".*/0/.*, orders-0",
    ".*/1/.*, orders-1",
    "(manifests|owners)/.*, orders-1",
    "(manifests|segments)/.*, orders-1"
  })
  void namesAPartitionThatHasLostMostOrAllOfItsObjects(String removed, String partition)
      throws IOException {
    for (String key : keys(removed)) {
      Files.delete(folder.resolve(key));
    }
    assertThat(problems()).containsPattern(partition + ": .* the manifest is missing");
  }

  @Test
  void aDrillNeedsAnotherClusterIdThanTheOwner() {
    assertThatThrownBy(() -> plan(true).checkTarget("cluster")).hasMessageContaining("same id");
    plan(true).checkTarget("other");
    plan(false).checkTarget("cluster");
  }

  @Test
  void aDrillWarnsOfAStoreWithoutOwnerRecords() throws IOException {
    assertThat(plan(true).lines(0)).noneMatch(line -> line.contains("no owner"));
    for (String key : keys("owners/.*")) {
      Files.delete(folder.resolve(key));
    }
    assertThat(plan(true).lines(0)).anyMatch(line -> line.contains("no owner"));
  }

  private RestorePlan plan(boolean drill) {
    StoredTopic topic = StoredTopic.read(store, store.topics(List.of()).iterator().next(), false);
    return RestorePlan.of(
        topic, new TopicOrigin(new Uuid(1, 2), 1, 0), null, Map.of(), Map.of(), drill);
  }

  private String problems() {
    return store.topics(List.of()).stream()
        .flatMap(topic -> StoredTopic.read(store, topic, true).problems().stream())
        .collect(Collectors.joining("\n"));
  }

  private List<String> keys(String pattern) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile)
          .map(file -> folder.relativize(file).toString())
          .filter(key -> key.matches(pattern))
          .toList();
    }
  }
}
