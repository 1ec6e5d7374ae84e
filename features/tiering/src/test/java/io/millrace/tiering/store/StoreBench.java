package io.millrace.tiering.store;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.real.RealWorld;
import io.millrace.tiering.store.open.SegmentStores;
import io.millrace.tiering.store.transfer.Call;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// What tests of stores share: a real world, segments of random bytes, and calls that wait.
public final class StoreBench implements AutoCloseable {
  static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(1, 2), 0, "orders");

  final RealWorld world = RealWorld.builder().loops(1).build();
  private final Path directory;
  private final List<SegmentStore> stores = new ArrayList<>();

  StoreBench(Path directory) {
    this.directory = directory;
  }

  SegmentStore open(Map<String, String> settings) {
    stores.add(SegmentStores.open(settings, world, directory.resolve("scratch")));
    return stores.getLast();
  }

  static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  static byte[] index(IndexType type) {
    return bytes(type.ordinal() * 32_768);
  }

  RemoteLogSegmentMetadata upload(SegmentStore store, byte[] batches) throws IOException {
    var segment =
        new RemoteLogSegmentMetadata(
            RemoteLogSegmentId.generateNew(PARTITION),
            0,
            9,
            0,
            1,
            0,
            batches.length,
            Map.of(0, 0L));
    Map<IndexType, byte[]> indexes = new EnumMap<>(IndexType.class);
    for (IndexType type : IndexType.values()) {
      indexes.put(type, index(type));
    }
    DiskFile file = world.disk().open(Files.write(directory.resolve("segment"), batches));
    try {
      StoreBench.<Optional<CustomMetadata>>await(
          then -> store.upload(segment, new SegmentContent(file, indexes), then));
    } finally {
      file.release();
    }
    return segment;
  }

  byte[] download(SegmentStore store, RemoteLogSegmentMetadata segment, int position, int length)
      throws IOException {
    DiskFile file = world.disk().open(Files.createTempFile(directory, "chunk", ""));
    try {
      done(then -> store.download(segment, position, length, file, then));
    } finally {
      file.release();
    }
    return Files.readAllBytes(file.path());
  }

  static void done(Call<SegmentStore.Done> call) {
    await(call);
  }

  public static <T> T await(Call<T> call) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    call.start(Completion.of(outcome::complete, outcome::completeExceptionally));
    return outcome.orTimeout(2, TimeUnit.MINUTES).join();
  }

  @Override
  public void close() {
    stores.forEach(SegmentStore::close);
    world.close();
  }
}
