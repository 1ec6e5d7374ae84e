package io.millrace.benchmark.floor;

import io.millrace.benchmark.wire.Batch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A partition: a file of batches that are all alike, so that an offset tells its position.
final class FloorLog {
  private static final int ANSWER_BYTES = 1 << 20;

  private final FileChannel file;
  private final Batch batch = new Batch();
  private int batchBytes;
  private int batchRecords = 1;
  private long end;

  FloorLog(Path path) throws IOException {
    file =
        FileChannel.open(
            path,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  /// Returns the base offset that the batch has got.
  long append(ByteBuffer bytes) throws IOException {
    batch.over(bytes, 0, bytes.limit()).next();
    batchBytes = batch.size();
    batchRecords = batch.count();
    long base = end;
    bytes.putLong(0, base);
    while (bytes.hasRemaining()) {
      file.write(bytes, position(base) + bytes.position());
    }
    end += batchRecords;
    return base;
  }

  long position(long offset) {
    return offset / batchRecords * batchBytes;
  }

  /// What a fetch from this offset gets.
  int bytesFrom(long offset) {
    return (int) Math.min(ANSWER_BYTES, position(end) - position(offset));
  }

  long end() {
    return end;
  }

  FileChannel file() {
    return file;
  }
}
