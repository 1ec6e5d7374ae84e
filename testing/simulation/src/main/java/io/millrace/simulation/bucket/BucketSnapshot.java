package io.millrace.simulation.bucket;

import io.millrace.runtime.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Utils;

/// A read-only, fault-free copy of a [Bucket]: all that is left if the cluster is lost at that
/// moment. Partial uploads are omitted, since S3 and the folder store publish objects atomically.
public final class BucketSnapshot implements ObjectStore {

  private final NavigableMap<String, ByteBuffer> objects = new TreeMap<>();

  /// Replaces the contents.
  public void copy(Bucket bucket) {
    objects.clear();
    bucket
        .below("")
        .forEach((key, object) -> {
          if (object.whole()) {
            objects.put(key, object.content());
          }
        });
  }

  @Override
  public <T> void get(
      String key, long position, long length, RangeReader<T> reader, Answer<T> then) {
    ByteBuffer object = objects.get(key);
    if (object == null) {
      then.onFailed(new NoSuchFileException(key));
      return;
    }
    int bytes = length == TO_END ? object.limit() : (int) length;
    try {
      then.onDone(
          reader.read(new ByteArrayInputStream(Utils.toArray(object), (int) position, bytes)));
    } catch (IOException e) {
      then.onFailed(e);
    }
  }

  @Override
  public void list(String folder, Answer<List<Entry>> then) {
    then.onDone(
        objects.subMap(folder, folder + Character.MAX_VALUE).entrySet().stream()
            .map(object -> new Entry(object.getKey(), object.getValue().limit()))
            .toList());
  }

  @Override
  public void put(String key, long bytes, Supplier<InputStream> content, Answer<String> then) {
    then.onFailed(new IOException("the snapshot is read-only"));
  }

  @Override
  public void delete(String key, Answer<String> then) {
    then.onFailed(new IOException("the snapshot is read-only"));
  }
}
