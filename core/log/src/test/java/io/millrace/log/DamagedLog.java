package io.millrace.log;

import static io.millrace.log.Batches.batch;

import io.millrace.log.config.LogConfig;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.shutdown.LastStop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A log of ten batches of two records each, closed, whose files a test then damages.
abstract class DamagedLog {

  @TempDir Path temp;
  LogFixture on;
  List<Record> before = List.of();

  @BeforeEach
  void write() {
    on = new LogFixture(temp);
    // A log that may have promised everything that it has.
    on.with("index.interval.bytes", 300).with("flush.messages", 1);
    for (int i = 0; i < 10; i++) {
      on.append(batch().values(150).by(4, 0, i * 2).at(StagedWorld.START_MS + i).of(2));
    }
    before = on.readAll(0);
    on.log().abandon();
  }

  @AfterEach
  void close() {
    on.close();
  }

  Path file(String suffix) {
    return on.dir.resolve("00000000000000000000" + suffix);
  }

  static void put(Path file, long at, byte[] bytes) throws IOException {
    try (var channel = Files.newByteChannel(file, StandardOpenOption.WRITE)) {
      channel.position(at).write(ByteBuffer.wrap(bytes));
    }
  }

  static CorruptRange damage(long first, long next, int position, int endPosition) {
    return new CorruptRange(0, first, next, position, endPosition, false);
  }

  /// Of the first batch.
  int batchSize() throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(file(".log"))).getInt(8) + 12;
  }

  PartitionLog reopen() {
    return on.open(new LogOpenState(0, 0, LastStop.UNKNOWN, Uuid.ZERO_UUID));
  }

  /// Batches that were synced, in a log that promises nothing else.
  PartitionLog reopenSynced(long recoveryPoint, LastStop lastStop) {
    on.with("flush.messages", Long.MAX_VALUE);
    return on.open(new LogOpenState(0, recoveryPoint, lastStop, Uuid.ZERO_UUID));
  }

  /// Kafka's active indexes are `segment.index.bytes` long.
  static void padAsKafka(Path index) throws IOException {
    int allocated = LogConfig.DEFAULTS.segmentIndexBytes();
    put(index, Files.size(index), new byte[allocated - (int) Files.size(index)]);
  }

  /// A copy with one bit other, if `at` lies in it.
  static byte[] flipped(byte[] whole, int at) {
    byte[] changed = whole.clone();
    if (at >= 0 && at < changed.length) {
      changed[at] ^= (byte) (1 << (at % 8));
    }
    return changed;
  }
}
