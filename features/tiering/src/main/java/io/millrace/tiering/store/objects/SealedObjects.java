package io.millrace.tiering.store.objects;

import io.millrace.runtime.Entropy;
import io.millrace.runtime.ObjectStore;
import io.millrace.tiering.store.NotOwnerException;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.tiering.store.transfer.CallGroup;
import io.millrace.tiering.store.transfer.Lane;
import io.millrace.tiering.store.transfer.Transfer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Writes and reads content as objects of [Blocks]. Bytes move on the store's threads.
///
/// @param provesAll whether a write reads back every block, or only the last
/// @param readOnly whether every write and deletion is refused
record SealedObjects(
    ObjectStore store, KeyRing keys, Entropy entropy, boolean provesAll, boolean readOnly) {

  SealedObjects unencrypted() {
    return new SealedObjects(store, KeyRing.EMPTY, entropy, provesAll, readOnly);
  }

  static <T> Call<T> refused() {
    return then -> then.onFailed(new NotOwnerException(StoreSettings.READ_ONLY + " is set"));
  }

  Call<Done> write(Lane lane, String key, byte[] content) {
    return write(
        lane,
        key,
        content.length,
        (into, position) -> into.put(content, (int) position, into.remaining()));
  }

  /// Stores an object and reads it back.
  Call<Done> write(Lane lane, String key, int bytes, Transfer source) {
    if (readOnly) {
      return refused();
    }
    long salt = entropy.uuid().getLeastSignificantBits();
    Call<Done> proof = range(key, provesAll ? 0 : Math.max(0, bytes - 1), bytes, (_, _) -> {});
    return lane.queued(
        key,
        bytes,
        then ->
            store.put(
                key,
                Blocks.storedBytes(bytes),
                () -> new SealingStream(Blocks.toSeal(key, keys, bytes), bytes, salt, source),
                then.after(_ -> proof.start(then))));
  }

  /// Gives `target` the content from position `from` up to `to`.
  Call<Done> read(Lane lane, String key, int from, int to, Transfer target) {
    return lane.queued(key, to - from, range(key, from, to, target));
  }

  Call<byte[]> readWhole(Lane lane, String key) {
    ObjectStore.RangeReader<byte[]> reader =
        stored -> {
          Blocks blocks = Blocks.toOpen(key, keys);
          ByteArrayOutputStream whole = new ByteArrayOutputStream();
          int number = 0;
          do {
            ByteBuffer content = blocks.open(number++, stored);
            whole.write(content.array(), content.arrayOffset(), content.remaining());
          } while (!blocks.isLast());
          return whole.toByteArray();
        };
    return lane.queued(key, 0, then -> store.get(key, 0, ObjectStore.TO_END, reader, then));
  }

  Call<List<ObjectStore.Entry>> list(Lane lane, String folder) {
    return lane.queued(folder, 0, then -> store.list(folder, then));
  }

  Call<List<String>> folders(Lane lane, String parent) {
    return lane.queued(parent, 0, then -> store.folders(parent, then));
  }

  Call<List<String>> keysIn(Lane lane, String folder) {
    return list(lane, folder).map(found -> found.stream().map(ObjectStore.Entry::key).toList());
  }

  /// Asks for the object itself, since a listing may be stale.
  Call<Boolean> exists(Lane lane, String key) {
    return lane.<Boolean>queued(key, 0, then -> store.get(key, 0, 1, _ -> true, then))
        .recover(NoSuchFileException.class, Call.of(false));
  }

  Call<Done> deleteIn(Lane lane, String folder, Predicate<String> which) {
    return keysIn(lane, folder).flatMap(found -> deleteAll(lane, found.stream().filter(which)));
  }

  Call<Done> deleteAll(Lane lane, Stream<String> names) {
    List<Call<String>> deletions = names.map(key -> delete(lane, key)).toList();
    return then -> CallGroup.run(deletions, then);
  }

  Call<String> delete(Lane lane, String key) {
    return readOnly ? refused() : lane.queued(key, 0, then -> store.delete(key, then));
  }

  private Call<Done> range(String key, int from, int to, Transfer target) {
    int first = from / Blocks.CONTENT_BYTES;
    int end = Blocks.count(to);
    ObjectStore.RangeReader<Done> reader =
        stored -> {
          Blocks blocks = Blocks.toOpen(key, keys);
          for (int number = first; number < end; number++) {
            ByteBuffer content = blocks.open(number, stored);
            int base = number * Blocks.CONTENT_BYTES;
            int limit = Math.min(to - base, Blocks.CONTENT_BYTES);
            if (content.remaining() < limit) {
              throw new IOException(key + " is shorter than its segment");
            }
            int position = Math.max(from, base);
            target.at(content.limit(limit).position(position - base), position);
          }
          return Done.DONE;
        };
    return then ->
        store.get(
            key,
            (long) first * Blocks.STORED_BYTES,
            (long) (end - first) * Blocks.STORED_BYTES,
            reader,
            then);
  }
}
