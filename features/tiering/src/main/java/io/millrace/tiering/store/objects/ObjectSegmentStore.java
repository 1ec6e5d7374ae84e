package io.millrace.tiering.store.objects;

import io.millrace.runtime.Clock;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ObjectStore;
import io.millrace.runtime.World;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentContent;
import io.millrace.tiering.store.SegmentStore;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreMetadata;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.transfer.AlignedWrites;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.tiering.store.transfer.CallGroup;
import io.millrace.tiering.store.transfer.Lanes;
import io.millrace.tiering.store.transfer.LentFile;
import io.millrace.tiering.store.transfer.Transfer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// Keeps each segment as objects of at most 16 MiB, and its indexes beside them.
///
/// One object is one request. So it is the unit of rate limits, retries and deadlines, and a crash
/// leaves no multipart upload behind.
public final class ObjectSegmentStore implements SegmentStore {
  private final SealedObjects objects;
  private final Lanes lanes;
  private final Clock clock;
  private final AtomicLong lastManifestMs = new AtomicLong();

  public ObjectSegmentStore(ObjectStore store, KeyRing keys, StoreSettings settings, World world) {
    this.objects =
        new SealedObjects(
            store,
            settings.getBoolean(StoreSettings.ENCRYPTION_REQUIRED) ? keys.asRequired() : keys,
            world.entropy(),
            settings.provesAll(),
            settings.getBoolean(StoreSettings.READ_ONLY));
    this.lanes = Lanes.of(world, settings);
    this.clock = world.clock();
  }

  public Inventory inventory() {
    return new Inventory(objects, lanes.downloads());
  }

  public BackupObjects backups() {
    return new BackupObjects(objects, lanes.chores());
  }

  public ProbeObjects probes() {
    return new ProbeObjects(objects, lanes.probes());
  }

  public OwnerRecords owners() {
    return new OwnerRecords(objects, lanes.chores());
  }

  /// @param timer ends the pauses between attempts
  public Takeovers takeovers(EventLoop timer) {
    return new Takeovers(
        objects,
        lanes.chores(),
        ms ->
            then ->
                timer.schedule(TimeUnit.MILLISECONDS.toNanos(ms), () -> then.onDone(Done.DONE)));
  }

  @Override
  public StoreMetadata metadata() {
    return new ObjectStoreMetadata(objects, lanes.chores());
  }

  @Override
  public void upload(
      RemoteLogSegmentMetadata segment,
      SegmentContent content,
      Completion<Optional<CustomMetadata>> then) {
    LentFile file = new LentFile(content.batches());
    List<Call<Done>> writes = new ArrayList<>();
    for (int part = 0; part < ObjectNames.parts(segment); part++) {
      int base = part * ObjectNames.PART_BYTES;
      writes.add(
          objects.write(
              lanes.uploads(),
              ObjectNames.part(segment, part),
              ObjectNames.partBytes(segment, part),
              (into, at) -> file.read(into, base + at)));
    }
    for (IndexType type : ObjectNames.indexes(segment)) {
      writes.add(
          objects.write(lanes.uploads(), ObjectNames.index(segment, type), content.index(type)));
    }
    CallGroup.run(writes, file.returnedBefore(then.after(_ -> then.onDone(Optional.empty()))));
  }

  @Override
  public void download(
      RemoteLogSegmentMetadata segment,
      int position,
      int length,
      DiskFile target,
      Completion<Done> then) {
    LentFile file = new LentFile(target);
    List<Call<Done>> reads = new ArrayList<>();
    int end = position + length;
    for (int next = position; next < end; ) {
      int part = next / ObjectNames.PART_BYTES;
      int base = part * ObjectNames.PART_BYTES;
      int to = Math.min(end - base, ObjectNames.PART_BYTES);
      Transfer writes = new AlignedWrites(file::write, next - position, base + to - position);
      reads.add(
          objects.read(
              lanes.downloads(),
              ObjectNames.part(segment, part),
              next - base,
              to,
              (bytes, at) -> writes.at(bytes, base + at - position)));
      next = base + to;
    }
    CallGroup.run(reads, file.returnedBefore(then));
  }

  @Override
  public boolean checksDownloads() {
    return true;
  }

  /// A transaction index that the metadata promises must be there: aborted records would show.
  @Override
  public void readIndex(RemoteLogSegmentMetadata segment, IndexType type, Completion<byte[]> then) {
    if (ObjectNames.indexes(segment).contains(type)) {
      objects.readWhole(lanes.downloads(), ObjectNames.index(segment, type)).start(then);
    } else {
      then.onDone(new byte[0]);
    }
  }

  @Override
  public void delete(RemoteLogSegmentMetadata segment, Completion<Done> then) {
    objects
        .delete(lanes.chores(), ObjectNames.pending(segment))
        .flatMap(_ -> objects.deleteAll(lanes.chores(), ObjectNames.all(segment).stream()))
        .start(then);
  }

  /// Each manifest has a new key, so that neither a late request nor a former leader replaces a
  /// newer one.
  @Override
  public void writeManifest(PartitionManifest manifest, Completion<Done> then) {
    long timeMs = lastManifestMs.updateAndGet(last -> Math.max(last + 1, clock.wallMs()));
    String key = ObjectNames.manifest(manifest.partition(), manifest.leaderEpoch(), timeMs);
    ManifestBytes content = new ManifestBytes(manifest);
    objects
        .write(lanes.chores(), key, content.length(), content)
        .flatMap(_ -> objects.keysIn(lanes.chores(), ObjectNames.manifests(manifest.partition())))
        .flatMap(found -> objects.deleteAll(lanes.chores(), superseded(found, key, manifest)))
        .start(then);
  }

  /// Earlier manifests, and the pending records of the segments that this one lists.
  private static Stream<String> superseded(
      List<String> found, String key, PartitionManifest manifest) {
    return Stream.concat(
        found.stream()
            .filter(other ->
                (ObjectNames.isManifest(other.replaceFirst("\\.tmp$", ""))
                        || other.endsWith(ObjectNames.DELETED))
                    && other.compareTo(key) < 0),
        Stream.concat(manifest.trimmed().stream(), manifest.segments().stream())
            .map(ObjectNames::pending)
            .filter(new HashSet<>(found)::contains));
  }

  @Override
  public void deletePartition(TopicIdPartition partition, Completion<Done> then) {
    deleteIn(ObjectNames.manifests(partition))
        .flatMap(_ -> deleteIn(ObjectNames.segments(partition)))
        .flatMap(_ -> deleteIn(ObjectNames.owners(partition)))
        .start(then);
  }

  @Override
  public void limit(long uploadRate, long downloadRate) {
    lanes.limit(uploadRate, downloadRate);
  }

  @Override
  public void close() {
    objects.store().close();
  }

  private Call<Done> deleteIn(String folder) {
    return objects.deleteIn(lanes.chores(), folder, _ -> true);
  }
}
