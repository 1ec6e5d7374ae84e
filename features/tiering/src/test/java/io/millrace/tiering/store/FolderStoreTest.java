package io.millrace.tiering.store;

import static io.millrace.tiering.store.StoreBench.PARTITION;
import static io.millrace.tiering.store.StoreBench.await;
import static io.millrace.tiering.store.StoreBench.bytes;
import static io.millrace.tiering.store.StoreBench.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.Disk;
import io.millrace.tiering.store.objects.KeyRing;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import io.millrace.tiering.store.objects.OwnerRecords;
import io.millrace.tiering.store.objects.ProbeObjects;
import io.millrace.tiering.store.real.FolderStore;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FolderStoreTest {
  private static final String OLD_KEY = "A".repeat(43) + "=";
  private static final String NEW_KEY = "Q".repeat(43) + "=";

  private final Path directory;
  private final Path folder;
  private final StoreBench bench;

  FolderStoreTest(@TempDir Path directory) {
    this.directory = directory;
    this.folder = directory.resolve("store");
    this.bench = new StoreBench(directory);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  @Test
  void givesBackEveryRangeAndIndexUntilTheSegmentIsDeleted() throws IOException {
    SegmentStore store = open("");
    int part = 16 << 20;
    byte[] batches = bytes(part + 70_000);
    var segment = bench.upload(store, batches);

    for (int[] range :
        new int[][] {
          {0, 1},
          {65_535, 65_537},
          {65_536, 131_072},
          {part - 9, part},
          {part - 70_001, batches.length}
        }) {
      assertThat(bench.download(store, segment, range[0], range[1] - range[0]))
          .isEqualTo(Arrays.copyOfRange(batches, range[0], range[1]));
    }
    for (IndexType type : IndexType.values()) {
      byte[] index = await(then -> store.readIndex(segment, type, then));
      assertThat(index).isEqualTo(StoreBench.index(type));
    }
    done(then -> store.delete(segment, then));
    assertThat(folder).isEmptyDirectory();
    assertThatThrownBy(() -> bench.download(store, segment, 0, 1))
        .hasCauseInstanceOf(NoSuchFileException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void findsEveryFlippedByteEveryCutAndAnotherSegmentsObject(boolean encrypted) throws IOException {
    SegmentStore store = open(encrypted ? OLD_KEY : "");
    var other = bench.upload(store, bytes(20));
    List<byte[]> damaged = new ArrayList<>(List.of(Files.readAllBytes(files(".log").getFirst())));
    done(then -> store.delete(other, then));
    var segment = bench.upload(store, bytes(20));
    Path object = files(".log").getFirst();
    byte[] sound = Files.readAllBytes(object);
    for (int i = 0; i < sound.length; i++) {
      damaged.add(Arrays.copyOf(sound, i));
      damaged.add(sound.clone());
      damaged.getLast()[i] ^= 1;
    }

    for (byte[] content : damaged) {
      Files.write(object, content);
      assertThatThrownBy(() -> bench.download(store, segment, 0, 20))
          .hasMessageContaining(object.getFileName().toString());
    }
  }

  /// Otherwise both of two overlapping restores would fail their reviews.
  @Test
  void writesAProbeRequestAgainIfAnotherProcessHasRenamedItsFile() {
    var renamed = new AtomicBoolean();
    InvocationHandler overtaken =
        (_, method, arguments) -> {
          if (method.getName().equals("rename") && !renamed.getAndSet(true)) {
            throw new NoSuchFileException(arguments[0].toString());
          }
          return method.invoke(bench.world.disk(), arguments);
        };
    var disk =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, overtaken);
    var files = new FolderStore(folder, disk);
    try {
      ProbeObjects probes =
          new ObjectSegmentStore(files, KeyRing.EMPTY, new StoreSettings(Map.of()), bench.world)
              .probes();
      var request = new ProbeObjects.Request(1, List.of("orders"));

      done(probes.writeRequest(request));

      assertThat(renamed).isTrue();
      assertThat(await(probes.readRequest())).contains(request);
    } finally {
      files.close();
    }
  }

  @Test
  void readsWithAnyKeyOfTheFileAndWritesWithTheFirst() throws IOException {
    byte[] secret = "card 4111".repeat(9_000).getBytes(StandardCharsets.UTF_8);
    var old = bench.upload(open(OLD_KEY), secret);
    SegmentStore rotated = open(NEW_KEY + "\n# until March\n" + OLD_KEY);
    var recent = bench.upload(rotated, secret);

    assertThat(files(".log"))
        .hasSize(2)
        .allSatisfy(file ->
            assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("card 4111"));
    assertThat(bench.download(rotated, old, 0, secret.length)).isEqualTo(secret);
    assertThat(bench.download(open(NEW_KEY), recent, 0, secret.length)).isEqualTo(secret);
    assertThatThrownBy(() -> bench.download(open(NEW_KEY), old, 0, 1))
        .hasMessageContaining("not in tier.encryption.key.file");
    assertThatThrownBy(() -> open("hunter2"))
        .hasMessageContaining("line 1")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void refusesUnencryptedObjectsOnlyIfEncryptionIsRequired() throws IOException {
    var plain = bench.upload(open(""), bytes(20));
    assertThat(bench.download(open(OLD_KEY), plain, 0, 20)).isEqualTo(bytes(20));
    SegmentStore strict =
        bench.open(
            Map.of(
                StoreSettings.STORE,
                "file:" + folder,
                StoreSettings.KEY_FILE,
                directory.resolve("keys").toString(),
                StoreSettings.ENCRYPTION_REQUIRED,
                "true"));

    claim(strict, "first", 0);

    assertThat(bench.download(strict, bench.upload(strict, bytes(20)), 0, 20)).isEqualTo(bytes(20));
    assertThatThrownBy(() -> bench.download(strict, plain, 0, 20))
        .hasMessageContaining("is not encrypted");
    assertThatThrownBy(() -> new StoreSettings(Map.of(StoreSettings.ENCRYPTION_REQUIRED, "true")))
        .hasMessageContaining(StoreSettings.KEY_FILE);
  }

  @Test
  void aFormerLeaderDoesNotReplaceTheManifest() throws IOException {
    SegmentStore store = open("");
    var segment = bench.upload(store, bytes(20));
    for (int epoch : new int[] {9, 10, 10, 9}) {
      done(then -> store.writeManifest(manifest(epoch, segment), then));
    }

    assertThat(files(".manifest")).hasSize(2);
    assertThat(await(((ObjectSegmentStore) store).inventory().manifest(PARTITION)))
        .isEqualTo(manifest(10, segment));
    done(then -> store.deletePartition(PARTITION, then));
    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"first", "second / \u00fc"})
  void aTakeoverFencesTheFormerOwnerEvenWithTheSameClusterId(String successor) throws IOException {
    ObjectSegmentStore store = (ObjectSegmentStore) open(OLD_KEY);
    claim(store, "first", 3);
    assertThatThrownBy(() -> claim(store, "other", 3)).hasCauseInstanceOf(NotOwnerException.class);

    done(store.owners().takeOver(PARTITION, new Owner(successor, 1_003)));
    claim(store, successor, 1_003);
    assertThatThrownBy(() -> claim(store, "first", 4)).hasCauseInstanceOf(NotOwnerException.class);
  }

  @Test
  void withoutAnOwnerRecordTheClusterThatWroteTheManifestBecomesTheOwner() throws IOException {
    ObjectSegmentStore store = (ObjectSegmentStore) open("");
    done(then -> store.writeManifest(PartitionManifest.empty(PARTITION, 1_003), then));

    assertThatThrownBy(() -> claim(store, "former", 4)).hasCauseInstanceOf(NotOwnerException.class);
    claim(store, "restored", 1_004);
    assertThat(await(store.owners().find(PARTITION))).contains(new Owner("restored", 0));
  }

  @Test
  void aReadOnlyStoreRefusesWritesAndDeletions() throws IOException {
    var segment = bench.upload(open(""), bytes(20));
    SegmentStore store =
        bench.open(Map.of(StoreSettings.STORE, "file:" + folder, StoreSettings.READ_ONLY, "true"));

    assertThatThrownBy(() -> bench.upload(store, bytes(20)))
        .hasCauseInstanceOf(NotOwnerException.class);
    assertThatThrownBy(() -> done(then -> store.deletePartition(PARTITION, then)))
        .hasCauseInstanceOf(NotOwnerException.class);
    assertThat(bench.download(store, segment, 0, 20)).isEqualTo(bytes(20));
  }

  @Test
  void aPartitionWithRemoteRecordsDoesNotClaimAnEmptyStore() throws IOException {
    SegmentStore store = open(OLD_KEY);
    OwnerRecords owners = ((ObjectSegmentStore) store).owners();
    assertThatThrownBy(() -> done(then -> store.metadata().claim(PARTITION, "a", 0, true, then)))
        .hasCauseInstanceOf(EmptyStoreException.class);
    assertThat(await(owners.find(PARTITION))).isEmpty();

    bench.upload(store, bytes(20));
    done(then -> store.metadata().claim(PARTITION, "a", 0, true, then));
    assertThat(await(owners.find(PARTITION))).contains(new Owner("a", 0));
  }

  private static void claim(SegmentStore store, String clusterId, int leaderEpoch) {
    done(then -> store.metadata().claim(PARTITION, clusterId, leaderEpoch, false, then));
  }

  /// The longest has several blocks, which begin within segments.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3_000})
  void aManifestIsReadAsItWasWritten(int count) throws IOException {
    List<RemoteLogSegmentMetadata> segments = new ArrayList<>();
    for (long offset = 0; offset < count; offset++) {
      segments.add(
          new RemoteLogSegmentMetadata(
              RemoteLogSegmentId.generateNew(PARTITION),
              offset,
              offset,
              0,
              1,
              0,
              1,
              Map.of(0, offset)));
    }
    var settings = new TreeMap<>(Map.of("note", "\"]} \u00fc"));
    var manifest =
        new PartitionManifest(
            PARTITION,
            1,
            1,
            3,
            settings,
            new TreeMap<>(Map.of("retention.ms", "-1")),
            0,
            segments,
            segments.subList(0, count / 2),
            7);
    SegmentStore store = open(OLD_KEY);

    done(then -> store.writeManifest(manifest, then));

    assertThat(await(((ObjectSegmentStore) store).inventory().manifest(PARTITION)))
        .isEqualTo(manifest);
  }

  private static PartitionManifest manifest(int epoch, RemoteLogSegmentMetadata segment) {
    return new PartitionManifest(
        PARTITION,
        epoch,
        1,
        3,
        new TreeMap<>(Map.of("retention.ms", "-1")),
        new TreeMap<>(),
        4,
        List.of(segment),
        List.of(),
        0);
  }

  private SegmentStore open(String keys) throws IOException {
    return bench.open(
        Map.of(
            StoreSettings.STORE,
            "file:" + folder,
            StoreSettings.KEY_FILE,
            keys.isEmpty() ? "" : Files.writeString(directory.resolve("keys"), keys).toString()));
  }

  private List<Path> files(String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }
}
