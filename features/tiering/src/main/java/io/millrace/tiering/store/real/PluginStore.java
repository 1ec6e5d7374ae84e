package io.millrace.tiering.store.real;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.ThreadBuffer;
import io.millrace.runtime.World;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentContent;
import io.millrace.tiering.store.SegmentStore;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.transfer.Lane;
import io.millrace.tiering.store.transfer.Lanes;
import io.millrace.tiering.store.transfer.LentFile;
import io.millrace.tiering.store.transfer.Transfer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// Keeps segments with one of Kafka's `RemoteStorageManager` plugins, in the plugin's own format.
///
/// A plugin takes a segment in one call, so the upload rate counts whole segments.
public final class PluginStore implements SegmentStore {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final ThreadBuffer FETCHED = ThreadBuffer.onHeap(BUFFER_BYTES);

  private final OnDemand<RemoteStorageManager> plugin;
  private final Disk disk;
  private final Path scratch;
  private final Lanes lanes;
  private final boolean provesAll;
  private final StoreThreads writers = StoreThreads.writers();
  private final StoreThreads readers = StoreThreads.readers();

  public PluginStore(Map<String, String> nodeSettings, World world, Path scratchDirectory) {
    PluginLoader loader = new PluginLoader(nodeSettings);
    StoreSettings settings = new StoreSettings(nodeSettings);
    disk = world.disk();
    scratch = scratchDirectory.resolve("plugin");
    lanes = Lanes.of(world, settings);
    provesAll = settings.provesAll();
    plugin =
        new OnDemand<>(() -> {
          disk.deleteTree(scratch);
          return loader.start();
        });
  }

  /// @throws org.apache.kafka.common.config.ConfigException if the settings name no plugin
  public static void check(Map<String, String> nodeSettings) {
    var _ = new PluginLoader(nodeSettings);
  }

  @Override
  public void upload(
      RemoteLogSegmentMetadata segment,
      SegmentContent content,
      Completion<Optional<CustomMetadata>> then) {
    LentFile batches = new LentFile(content.batches());
    queue(
        lanes.uploads(),
        writers,
        segment,
        segment.segmentSizeInBytes(),
        batches.returnedBefore(then),
        () -> {
          try (PluginFiles files = new PluginFiles(disk, scratch, segment)) {
            Optional<CustomMetadata> custom =
                plugin.get().copyLogSegmentData(segment, files.write(content, batches));
            prove(
                segment.createWithUpdates(
                    new RemoteLogSegmentMetadataUpdate(
                        segment.remoteLogSegmentId(),
                        segment.eventTimestampMs(),
                        custom,
                        RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                        segment.brokerId())),
                content,
                batches);
            return custom;
          }
        });
  }

  @Override
  public void download(
      RemoteLogSegmentMetadata segment,
      int position,
      int length,
      DiskFile target,
      Completion<Done> then) {
    LentFile file = new LentFile(target);
    queue(
        lanes.downloads(),
        readers,
        segment,
        length,
        file.returnedBefore(then),
        () -> {
          fetch(
              segment,
              position,
              position + length,
              (bytes, at) -> file.write(bytes, at - position));
          return Done.DONE;
        });
  }

  @Override
  public void readIndex(RemoteLogSegmentMetadata segment, IndexType type, Completion<byte[]> then) {
    queue(lanes.downloads(), readers, segment, 0, then, () -> index(segment, type));
  }

  @Override
  public void delete(RemoteLogSegmentMetadata segment, Completion<Done> then) {
    queue(
        lanes.chores(),
        writers,
        segment,
        0,
        then,
        () -> {
          try {
            plugin.get().deleteLogSegmentData(segment);
          } catch (RemoteResourceNotFoundException _) {
            // An earlier attempt has deleted it.
          }
          return Done.DONE;
        });
  }

  @Override
  public void writeManifest(PartitionManifest manifest, Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  @Override
  public void deletePartition(TopicIdPartition partition, Completion<Done> then) {
    then.onDone(Done.DONE);
  }

  @Override
  public void limit(long uploadRate, long downloadRate) {
    lanes.limit(uploadRate, downloadRate);
  }

  @Override
  public void close() {
    writers.close();
    readers.close();
    plugin.close();
  }

  private void prove(RemoteLogSegmentMetadata segment, SegmentContent content, LentFile batches)
      throws Exception {
    int size = segment.segmentSizeInBytes();
    ByteBuffer local = ByteBuffer.allocate(BUFFER_BYTES);
    fetch(
        segment,
        provesAll ? 0 : Math.max(0, size - BUFFER_BYTES),
        size,
        (remote, at) -> {
          batches.read(local.clear().limit(remote.remaining()), at);
          if (!local.flip().equals(remote)) {
            throw new IOException(name(segment) + " differs when read back, after position " + at);
          }
        });
    for (IndexType type : IndexType.values()) {
      if (content.index(type).length > 0
          && !Arrays.equals(index(segment, type), content.index(type))) {
        throw new IOException(name(segment) + " has a different index " + type + " when read back");
      }
    }
  }

  private void fetch(RemoteLogSegmentMetadata segment, int from, int to, Transfer target)
      throws Exception {
    if (from == to) {
      return;
    }
    byte[] buffer = FETCHED.take().array();
    try (InputStream stream =
        new YieldingStream(plugin.get().fetchLogSegment(segment, from, to - 1))) {
      for (int at = from; at < to; ) {
        int length = stream.readNBytes(buffer, 0, Math.min(BUFFER_BYTES, to - at));
        if (length == 0) {
          throw new IOException(name(segment) + " ends early, at position " + at);
        }
        target.at(ByteBuffer.wrap(buffer, 0, length), at);
        at += length;
      }
    }
  }

  /// Kafka before 4.0 did not note in the metadata that a segment has no transaction index.
  private byte[] index(RemoteLogSegmentMetadata segment, IndexType type) throws Exception {
    try (InputStream stream = plugin.get().fetchIndex(segment, type)) {
      return stream.readAllBytes();
    } catch (RemoteResourceNotFoundException e) {
      if (type == IndexType.TRANSACTION) {
        return new byte[0];
      }
      throw e;
    }
  }

  private static <T> void queue(
      Lane lane,
      StoreThreads threads,
      RemoteLogSegmentMetadata segment,
      int bytes,
      Completion<T> then,
      Callable<T> work) {
    Callable<T> translated =
        () -> {
          try {
            return work.call();
          } catch (RemoteResourceNotFoundException e) {
            throw new NoSuchFileException(name(segment), null, e.getMessage());
          }
        };
    lane.<T>queued(name(segment), bytes, answer -> threads.run(answer, translated)).start(then);
  }

  private static String name(RemoteLogSegmentMetadata segment) {
    return "segment "
        + segment.startOffset()
        + " of "
        + segment.topicIdPartition().topicPartition();
  }
}
