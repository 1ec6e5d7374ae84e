package io.millrace.benchmark.floor.cluster;

import io.millrace.benchmark.wire.Batch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.apache.kafka.common.Uuid;

/// A file of batches, with the offset and position of each in memory.
final class Replica {
  private final Uuid topicId;
  private final FileChannel file;
  private final Batch batch = new Batch();

  // Entry i is the start of batch i, and the last entry is the end of the log.
  private long[] offsets = new long[16];
  private long[] positions = new long[16];
  private int appended;
  private int committed;

  Replica(Uuid topicId, Path path) throws IOException {
    this.topicId = topicId;
    file =
        FileChannel.open(
            path,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  Uuid topicId() {
    return topicId;
  }

  /// Returns the base offset of the batch.
  long append(ByteBuffer bytes) throws IOException {
    if (appended + 1 == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * offsets.length);
      positions = Arrays.copyOf(positions, offsets.length);
    }
    batch.over(bytes, 0, bytes.limit()).next();
    offsets[appended + 1] = offsets[appended] + batch.count();
    positions[appended + 1] = positions[appended] + bytes.limit();
    bytes.putLong(0, offsets[appended]);
    while (bytes.hasRemaining()) {
      file.write(bytes, positions[appended] + bytes.position());
    }
    return offsets[appended++];
  }

  void commitNextBatch() {
    committed++;
  }

  long highWatermark() {
    return offsets[committed];
  }

  /// Appends committed bytes to `buffer`, from the batch that contains `offset`, and returns them.
  ByteBuffer read(long offset, int maxBytes, ByteBuffer buffer) {
    int found = Arrays.binarySearch(offsets, 0, committed + 1, offset);
    int first = found >= 0 ? found : -found - 2;
    int end = first;
    while (end < committed
        && positions[end + 1] - positions[first] <= Math.min(maxBytes, buffer.remaining())) {
      end++;
    }
    ByteBuffer records = buffer.slice(buffer.position(), (int) (positions[end] - positions[first]));
    buffer.position(buffer.position() + records.limit());
    try {
      while (records.hasRemaining()) {
        file.read(records, positions[first] + records.position());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return records.flip();
  }

  void delete() throws IOException {
    file.close();
  }
}
