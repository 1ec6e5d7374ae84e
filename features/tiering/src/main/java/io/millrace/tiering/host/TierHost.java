package io.millrace.tiering.host;

import io.millrace.log.compact.KeyTables;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.World;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore;
import io.millrace.tiering.store.transfer.Call;
import java.io.IOException;
import java.util.function.Supplier;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// What the parts of tiered storage share on one broker.
///
/// @param control where decisions are made; all state belongs to it unless a class says otherwise
/// @param files where segments are scanned and compacted
/// @param downloads where the cache is filled
/// @param keyTables what compactions map keys in
/// @param current the settings, of which some change while the broker runs
public record TierHost(
    int brokerId,
    World world,
    TierLane control,
    TierLane files,
    UploadLanes uploads,
    TierLane downloads,
    SegmentStore store,
    Scratch scratch,
    TierTraffic traffic,
    KeyTables keyTables,
    Supplier<TieringSettings> current) {

  /// Starts the lanes.
  public static TierHost of(
      int brokerId,
      World world,
      SegmentStore store,
      Scratch scratch,
      Supplier<TieringSettings> settings) {
    return new TierHost(
        brokerId,
        world,
        new TierLane(world.dedicatedLoop("tier")),
        new TierLane(world.backgroundLoop("tier-files")),
        new UploadLanes(world),
        new TierLane(world.backgroundLoop("tier-cache")),
        store,
        scratch,
        new TierTraffic(),
        new KeyTables(settings.get().compaction().memoryBytes()),
        settings);
  }

  public TieringSettings settings() {
    return current.get();
  }

  public long nowMs() {
    return world.clock().wallMs();
  }

  /// See [io.millrace.runtime.Clock#expiryMs].
  public long expiryMs() {
    return world.clock().expiryMs();
  }

  public long nanos() {
    return world.clock().nanos();
  }

  /// Ends all work. What is under way is taken up again by the next leader.
  public void close() {
    control.close();
    files.close();
    uploads.close();
    downloads.close();
    store.close();
    scratch.clear();
  }

  /// Reads a downloaded file. Blocks.
  @FunctionalInterface
  public interface FileReader<T> {
    T read(DiskFile file) throws IOException;
  }

  /// Downloads a segment from a position on into a scratch file, and reads that on the lane.
  public <T> Call<T> download(
      RemoteLogSegmentMetadata segment, int position, TierLane lane, FileReader<T> reader) {
    Call<DiskFile> create = then -> files.submit(scratch::create, then);
    return create.flatMap(file ->
        then -> {
          Completion<T> end = dropping(file, then);
          store.download(
              segment,
              position,
              segment.segmentSizeInBytes() - position,
              file,
              end.after(_ -> lane.submit(() -> reader.read(file), end)));
        });
  }

  /// A completion that drops a scratch file before it continues.
  public <T> Completion<T> dropping(DiskFile file, Completion<T> then) {
    return files()
        .then(
            result -> {
              scratch().drop(file);
              then.onDone(result);
            },
            failure -> {
              scratch().drop(file);
              then.onFailed(failure);
            });
  }
}
