package io.millrace.simulation.bucket;

import io.millrace.runtime.ObjectStore;
import io.millrace.virtual.VirtualNode;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The objects of a cluster. They outlive every node.
public final class Bucket {
  /// @param whole false for half an upload
  /// @param writer the process that has sent it
  public record Stored(
      ByteBuffer content, boolean whole, VirtualNode writer, long sentNanos, long arrivedNanos) {
    private static final int FRAME_BYTES = 16;
    private static final int BLOCK_BYTES = (64 << 10) + 2 * FRAME_BYTES;

    /// Of a whole object, without the header and the trailer of each block.
    public byte[] payload() {
      byte[] object = Utils.toArray(content);
      var payload = new ByteArrayOutputStream();
      for (int start = 0; start < object.length; start += BLOCK_BYTES) {
        int length = Math.min(BLOCK_BYTES, object.length - start);
        payload.write(object, start + FRAME_BYTES, length - 2 * FRAME_BYTES);
      }
      return payload.toByteArray();
    }
  }

  private record Gone(String key, Stored object, long nanos) {}

  private final NavigableMap<String, Stored> objects = new TreeMap<>();
  private final List<Gone> gone = new ArrayList<>();
  private Consumer<String> onLoss;
  private BiConsumer<String, @Nullable Stored> observer = (_, _) -> {};
  private long changedNanos;

  /// @param onLoss gets the key of each object that is deleted or overwritten
  public Bucket(Consumer<String> onLoss) {
    this.onLoss = onLoss;
  }

  /// Adds a listener like that of the constructor.
  public void observeLosses(Consumer<String> listener) {
    onLoss = onLoss.andThen(listener);
  }

  /// @param changes gets each key with its new object, or null after a deletion
  public void observe(BiConsumer<String, @Nullable Stored> changes) {
    observer = observer.andThen(changes);
  }

  public void put(String key, Stored object) {
    onChange(key, objects.put(key, object), object.arrivedNanos);
  }

  @Nullable Stored get(String key) {
    return objects.get(key);
  }

  public void delete(String key, long nanos) {
    onChange(key, objects.remove(key), nanos);
  }

  private void onChange(String key, @Nullable Stored previous, long nanos) {
    changedNanos = nanos;
    observer.accept(key, objects.get(key));
    if (previous != null) {
      gone.add(new Gone(key, previous, nanos));
      onLoss.accept(key);
    }
  }

  /// The objects in a folder, by key.
  public Map<String, Stored> below(String folder) {
    return objects.subMap(folder, folder + Character.MAX_VALUE);
  }

  /// What the folder held at that time.
  List<ObjectStore.Entry> list(String folder, long nanos) {
    Map<String, Stored> then = new TreeMap<>(below(folder));
    gone.reversed().stream()
        .takeWhile(old -> old.nanos > nanos)
        .filter(old -> old.key.startsWith(folder))
        .forEach(old -> then.put(old.key, old.object));
    return then.entrySet().stream()
        .filter(entry -> entry.getValue().arrivedNanos <= nanos)
        .map(entry -> new ObjectStore.Entry(entry.getKey(), entry.getValue().content.limit()))
        .toList();
  }

  /// When the last upload or deletion arrived.
  public long changedNanos() {
    return changedNanos;
  }
}
