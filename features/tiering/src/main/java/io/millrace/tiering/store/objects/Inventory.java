package io.millrace.tiering.store.objects;

import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.DamagedObjectException;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreMetadata.LatestManifest;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.tiering.store.transfer.CallGroup;
import io.millrace.tiering.store.transfer.Lane;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// What a store holds, as it can be told without a cluster. Changes nothing.
public final class Inventory {
  /// A running leader may replace the manifest between the listing and the read.
  private static final int MANIFEST_ATTEMPTS = 10;

  private final SealedObjects objects;
  private final Lane lane;

  Inventory(SealedObjects objects, Lane lane) {
    this.objects = objects;
    this.lane = lane;
  }

  /// The partitions that have a manifest.
  public Call<List<TopicIdPartition>> partitions() {
    return partitionsIn(ObjectNames.MANIFESTS, ObjectNames::isManifest);
  }

  /// The partitions of topics that are deleted, and kept for the trash.
  public Call<List<TopicIdPartition>> deletedPartitions() {
    return objects
        .keysIn(lane, ObjectNames.MANIFESTS)
        .map(keys -> {
          Map<Optional<TopicIdPartition>, String> latest = new LinkedHashMap<>();
          keys.stream()
              .filter(key -> ObjectNames.isManifest(key) || key.endsWith(ObjectNames.DELETED))
              .sorted()
              .forEach(key -> latest.put(ObjectNames.partitionOf(key), key));
          return partitionsOf(
              latest.values().stream().filter(key -> key.endsWith(ObjectNames.DELETED)));
        });
  }

  /// The partitions that have an owner record.
  public Call<List<TopicIdPartition>> ownedPartitions() {
    return partitionsIn(ObjectNames.OWNERS, _ -> true);
  }

  /// The partitions that have a folder for segments, which may be empty.
  public Call<List<TopicIdPartition>> segmentFolders() {
    return foldersIn(List.of(ObjectNames.SEGMENTS))
        .flatMap(this::foldersIn)
        .flatMap(this::foldersIn)
        .map(found -> partitionsOf(found.stream()));
  }

  /// Lists only the folders of these topics, by id, that the store has.
  Call<List<TopicIdPartition>> partitionsOf(Map<Uuid, String> topics) {
    Set<String> wanted = new HashSet<>();
    topics.forEach((id, name) -> wanted.addAll(List.of(name + "/", name + "/" + id + "/")));
    Function<List<String>, Call<List<String>>> descend =
        folders ->
            foldersIn(
                folders.stream()
                    .filter(it -> wanted.contains(it.substring(it.indexOf('/') + 1)))
                    .toList());
    return foldersIn(
            topics.isEmpty()
                ? List.of()
                : List.of(ObjectNames.MANIFESTS, ObjectNames.SEGMENTS, ObjectNames.OWNERS))
        .flatMap(descend)
        .flatMap(descend)
        .map(found -> partitionsOf(found.stream()));
  }

  private Call<List<String>> foldersIn(List<String> parents) {
    return Call.all(parents.stream().map(parent -> objects.folders(lane, parent)).toList())
        .map(found -> found.stream().flatMap(List::stream).toList());
  }

  private Call<List<TopicIdPartition>> partitionsIn(String folder, Predicate<String> which) {
    return objects.keysIn(lane, folder).map(keys -> partitionsOf(keys.stream().filter(which)));
  }

  private static List<TopicIdPartition> partitionsOf(Stream<String> keys) {
    return keys.flatMap(key -> ObjectNames.partitionOf(key).stream()).distinct().toList();
  }

  /// The key of the latest manifest of each partition of these topics.
  public Call<Map<TopicIdPartition, String>> latestManifestKeys(Set<String> topicIds) {
    return objects
        .keysIn(lane, ObjectNames.MANIFESTS)
        .map(keys -> {
          Map<TopicIdPartition, String> latest = new LinkedHashMap<>();
          for (String key : keys) {
            ObjectNames.partitionOf(key)
                .filter(
                    id -> ObjectNames.isManifest(key) && topicIds.contains(id.topicId().toString()))
                .ifPresent(id -> latest.put(id, key));
          }
          return latest;
        });
  }

  /// The latest manifest. Fails if it is missing or damaged.
  public Call<PartitionManifest> manifest(TopicIdPartition partition) {
    Call<PartitionManifest> missing =
        then ->
            then.onFailed(
                new NoSuchFileException(
                    ObjectNames.manifests(partition), null, "the manifest is missing"));
    return manifestKeys(partition)
        .flatMap(keys -> keys.isEmpty() ? missing : readManifest(keys.getLast()))
        .retry(NoSuchFileException.class, MANIFEST_ATTEMPTS);
  }

  /// The latest manifest that is not damaged. An incomplete upload leaves its predecessor in place.
  public Call<Optional<PartitionManifest>> intactManifest(TopicIdPartition partition) {
    return latestManifest(partition).map(LatestManifest::intact);
  }

  Call<LatestManifest> latestManifest(TopicIdPartition partition) {
    return manifestKeys(partition)
        .flatMap(keys -> {
          Call<LatestManifest> latest = Call.of(LatestManifest.NONE);
          for (String key : keys) {
            Call<LatestManifest> earlier =
                latest.map(it -> new LatestManifest(it.intact(), (int) ObjectNames.numberOf(key)));
            latest =
                readIntact(key)
                    .flatMap(it -> it.isEmpty() ? earlier : Call.of(new LatestManifest(it, -1)));
          }
          return latest;
        })
        .retry(NoSuchFileException.class, MANIFEST_ATTEMPTS);
  }

  Call<List<PartitionManifest>> undoneManifests(TopicIdPartition partition) {
    return readAll(partition, ObjectNames.UNDONE, this::readUndone);
  }

  /// A damaged list counts as empty, so that its report remains.
  Call<List<Map.Entry<Uuid, PartitionManifest>>> unresolved(TopicIdPartition partition) {
    return readAll(
        partition,
        ObjectNames.UNRESOLVED,
        key ->
            readIntact(key)
                .map(list ->
                    Map.entry(
                        ObjectNames.idOf(key),
                        list.orElse(PartitionManifest.empty(partition, 0)))));
  }

  private <T> Call<List<T>> readAll(
      TopicIdPartition partition, String suffix, Function<String, Call<T>> read) {
    return objects
        .keysIn(lane, ObjectNames.manifests(partition))
        .flatMap(
            keys -> Call.all(keys.stream().filter(key -> key.endsWith(suffix)).map(read).toList()));
  }

  private Call<PartitionManifest> readUndone(String key) {
    return readIntact(key)
        .flatMap(found ->
            then ->
                found.ifPresentOrElse(
                    then::onDone,
                    () ->
                        then.onFailed(
                            new DamagedObjectException(
                                key
                                    + " is damaged. Put it back, or remove it to give up the records that it lists"))));
  }

  private Call<Optional<PartitionManifest>> readIntact(String key) {
    return readManifest(key)
        .retry(DamagedObjectException.class, DamagedObjectException.READ_ATTEMPTS)
        .map(Optional::of)
        .recover(DamagedObjectException.class, Call.of(Optional.empty()));
  }

  /// The bytes of each of the partition's objects, by its key.
  public Call<Map<String, Long>> sizes(TopicIdPartition partition) {
    return then ->
        objects
            .list(lane, ObjectNames.segments(partition))
            .start(
                then.after(found -> {
                  Map<String, Long> sizes = new TreeMap<>();
                  found.forEach(entry -> sizes.put(entry.key(), entry.bytes()));
                  then.onDone(sizes);
                }));
  }

  /// Takes the segment's objects out of [#sizes], and says which are missing or of the wrong size.
  public static List<String> tickOff(RemoteLogSegmentMetadata segment, Map<String, Long> sizes) {
    List<String> problems = new ArrayList<>();
    for (int part = 0; part < ObjectNames.parts(segment); part++) {
      String key = ObjectNames.part(segment, part);
      long expected = Blocks.storedBytes(ObjectNames.partBytes(segment, part));
      if (sizes.getOrDefault(key, expected) != expected) {
        problems.add(key + " has " + sizes.get(key) + " bytes instead of " + expected);
      }
    }
    for (String key : ObjectNames.all(segment)) {
      Long bytes = sizes.remove(key);
      if (bytes == null) {
        problems.add(key + " is missing");
      } else if (bytes < Blocks.storedBytes(0)) {
        problems.add(key + " is truncated");
      }
    }
    return problems;
  }

  /// Reads and checks every block of a segment and of its indexes.
  public Call<Done> check(RemoteLogSegmentMetadata segment) {
    return then -> CallGroup.run(reads(segment), then);
  }

  /// Like [#check], but continues after a failure, and names every object that cannot be read.
  public Call<List<String>> damage(RemoteLogSegmentMetadata segment) {
    return Call.all(reads(segment).stream().map(Inventory::failureOf).toList())
        .map(found -> found.stream().flatMap(Optional::stream).toList());
  }

  /// Missing objects are left to [#tickOff].
  private static Call<Optional<String>> failureOf(Call<?> read) {
    return then ->
        read.map(_ -> Optional.<String>empty())
            .recover(NoSuchFileException.class, Call.of(Optional.empty()))
            .start(
                Completion.of(
                    then::onDone,
                    failure -> then.onDone(Optional.of(String.valueOf(failure.getMessage())))));
  }

  private List<Call<?>> reads(RemoteLogSegmentMetadata segment) {
    List<Call<?>> reads = new ArrayList<>();
    for (int part = 0; part < ObjectNames.parts(segment); part++) {
      reads.add(
          objects.read(
              lane,
              ObjectNames.part(segment, part),
              0,
              ObjectNames.partBytes(segment, part),
              (_, _) -> {}));
    }
    ObjectNames.indexes(segment).forEach(type -> reads.add(index(segment, type)));
    return reads;
  }

  public Call<byte[]> index(RemoteLogSegmentMetadata segment, IndexType type) {
    return objects.readWhole(lane, ObjectNames.index(segment, type));
  }

  private Call<List<String>> manifestKeys(TopicIdPartition partition) {
    return objects
        .keysIn(lane, ObjectNames.manifests(partition))
        .map(keys -> keys.stream().filter(ObjectNames::isManifest).toList());
  }

  private Call<PartitionManifest> readManifest(String key) {
    return then ->
        objects
            .readWhole(lane, key)
            .start(
                then.after(content -> {
                  try {
                    then.onDone(ManifestFormat.read(key, content));
                  } catch (IOException e) {
                    then.onFailed(e);
                  }
                }));
  }
}
