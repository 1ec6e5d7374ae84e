package io.millrace.tiering.store.objects;

import io.millrace.runtime.ObjectStore;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.tiering.store.transfer.CallGroup;
import io.millrace.tiering.store.transfer.Lane;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// What a store holds, as it can be told without a cluster. Changes nothing.
public final class Inventory {
  private static final Pattern MANIFEST =
      Pattern.compile(
          ObjectNames.MANIFESTS
              + "([^/]+)/([\\w-]{22})/(\\d{1,9})/[\\d-]+\\"
              + ObjectNames.MANIFEST);
  private static final int MANIFEST_ATTEMPTS = 10;

  private final SealedObjects objects;
  private final Lane lane;

  Inventory(SealedObjects objects, Lane lane) {
    this.objects = objects;
    this.lane = lane;
  }

  /// The partitions that have a manifest.
  public Call<List<TopicIdPartition>> partitions() {
    return then ->
        objects
            .list(lane, ObjectNames.MANIFESTS)
            .start(
                then.after(found ->
                    then.onDone(
                        found.stream()
                            .map(entry -> MANIFEST.matcher(entry.key()))
                            .filter(Matcher::matches)
                            .map(key ->
                                new TopicIdPartition(
                                    Uuid.fromString(key.group(2)),
                                    Integer.parseInt(key.group(3)),
                                    key.group(1)))
                            .distinct()
                            .sorted(
                                Comparator.comparing(TopicIdPartition::topic)
                                    .thenComparing(TopicIdPartition::partition))
                            .toList())));
  }

  /// The manifest that counts.
  public Call<PartitionManifest> manifest(TopicIdPartition partition) {
    return then -> findManifest(partition, MANIFEST_ATTEMPTS, then);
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
      if (sizes.remove(key) == null) {
        problems.add(key + " is missing");
      }
    }
    return problems;
  }

  /// Reads and checks every block of a segment and of its indexes.
  public Call<Done> check(RemoteLogSegmentMetadata segment) {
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
    return then -> CallGroup.run(reads, then);
  }

  public Call<byte[]> index(RemoteLogSegmentMetadata segment, IndexType type) {
    return objects.readWhole(lane, ObjectNames.index(segment, type));
  }

  /// Looks again where a running leader has replaced the manifest since the listing.
  private void findManifest(
      TopicIdPartition partition, int attempts, Completion<PartitionManifest> then) {
    Completion<PartitionManifest> attempt =
        Completion.of(
            then::onDone,
            failure -> {
              if (failure instanceof NoSuchFileException && attempts > 1) {
                findManifest(partition, attempts - 1, then);
              } else {
                then.onFailed(failure);
              }
            });
    String folder = ObjectNames.manifests(partition);
    objects
        .list(lane, folder)
        .start(
            then.after(found ->
                found.stream()
                    .map(ObjectStore.Entry::key)
                    .filter(MANIFEST.asMatchPredicate())
                    .max(Comparator.naturalOrder())
                    .ifPresentOrElse(
                        key -> readManifest(key, attempt),
                        () ->
                            attempt.onFailed(
                                new NoSuchFileException(folder, null, "no manifest")))));
  }

  private void readManifest(String key, Completion<PartitionManifest> then) {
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
