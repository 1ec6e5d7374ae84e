package io.millrace.connect.cdc.verify;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Utils;

/// Groups versions by key in bounded memory, like a Grace hash join. Versions are spread over files
/// by the hash of their key, and a file with too many keys is split again with another hash.
final class VersionFiles implements AutoCloseable {
  private static final int FILES = 64;

  private final long maxHeapBytes;
  private final int depth;

  private final Map<Integer, Bucket> buckets = new TreeMap<>();

  private static final class Bucket {
    // On Unix, this option unlinks the file at once, so not even a killed command leaves it behind.
    final FileChannel file;
    final DataOutputStream out;
    long count;

    Bucket() throws IOException {
      file =
          FileChannel.open(
              Files.createTempFile("millrace-verify", ""),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
    }

    DataInput rewind() throws IOException {
      out.flush();
      return new DataInputStream(
          new BufferedInputStream(Channels.newInputStream(file.position(0))));
    }
  }

  VersionFiles(long maxHeapBytes) {
    this(maxHeapBytes, 0);
  }

  private VersionFiles(long maxHeapBytes, int depth) {
    this.maxHeapBytes = maxHeapBytes;
    this.depth = depth;
  }

  void add(Version version) throws IOException {
    int index = Math.floorMod(Utils.murmur2(Utils.utf8(depth + version.key())), FILES);
    Bucket bucket = buckets.get(index);
    if (bucket == null) {
      bucket = new Bucket();
      buckets.put(index, bucket);
    }
    version.writeTo(bucket.out);
    bucket.count++;
  }

  /// Passes on the history of each key, with its versions applied in the order of [#add].
  void group(Predicate<Version> relevant, Supplier<RowHistory> empty, Consumer<RowHistory> results)
      throws IOException {
    for (Bucket bucket : buckets.values()) {
      if (!groupInMemory(bucket, relevant, empty, results)) {
        try (var parts = new VersionFiles(maxHeapBytes, depth + 1)) {
          DataInput in = bucket.rewind();
          for (long i = 0; i < bucket.count; i++) {
            parts.add(Version.readFrom(in));
          }
          parts.group(relevant, empty, results);
        }
      }
    }
  }

  private boolean groupInMemory(
      Bucket bucket,
      Predicate<Version> relevant,
      Supplier<RowHistory> empty,
      Consumer<RowHistory> results)
      throws IOException {
    Map<String, RowHistory> histories = new LinkedHashMap<>();
    long heapBytes = 0;
    DataInput in = bucket.rewind();
    for (long i = 0; i < bucket.count; i++) {
      Version version = Version.readFrom(in);
      if (relevant.test(version)) {
        heapBytes += histories.containsKey(version.key()) ? 0 : version.heapBytes();
        histories.computeIfAbsent(version.key(), _ -> empty.get()).apply(version);
        if (heapBytes > maxHeapBytes && histories.size() > 1) {
          return false;
        }
      }
    }
    histories.values().forEach(results);
    return true;
  }

  @Override
  public void close() {
    buckets.values().forEach(bucket -> Utils.closeQuietly(bucket.file, "temporary file"));
  }
}
