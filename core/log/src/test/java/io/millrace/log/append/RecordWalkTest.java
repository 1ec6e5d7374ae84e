package io.millrace.log.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/// Plain records at the start of a batch take a shortcut, which must judge them as the long way
/// does.
class RecordWalkTest {

  private static final long NOW = 1_000_000;

  /// Begins with a plain record, or with one whose header ends the shortcut at once.
  private static ByteBuffer batch(Header... ofFirst) {
    return MemoryRecords.withRecords(
            Compression.NONE,
            new SimpleRecord(NOW, new byte[1], new byte[1], ofFirst),
            new SimpleRecord(NOW + 1, new byte[3], new byte[5]),
            new SimpleRecord(NOW + 200, new byte[0], new byte[70]),
            new SimpleRecord(NOW - 100, new byte[2], (byte[]) null),
            new SimpleRecord(NOW + 2, (byte[]) null, new byte[4]),
            new SimpleRecord(NOW + 9_000, new byte[64], new byte[1]))
        .buffer();
  }

  /// @param fromEnd which byte is changed
  private static List<Object> verdict(ByteBuffer batch, int fromEnd, byte value, boolean keys) {
    int size = batch.limit();
    ByteBuffer changed =
        ByteBuffer.allocate(size).put(batch.duplicate()).put(size - fromEnd, value);
    RecordWalk walk = new RecordWalk();
    String unsound = walk.walk(changed, 0, size, keys, NOW - 150, NOW + 10_000);
    return unsound != null ? List.of(unsound) : List.of(walk.maxTimestamp(), walk.hasErrors());
  }

  @Test
  void everyChangedByteGetsTheSameVerdictOnBothWays() {
    ByteBuffer plain = batch();
    ByteBuffer withHeader = batch(new RecordHeader("h", new byte[1]));
    int firstRecordBytes = 9;
    int shared = plain.limit() - BatchHeader.SIZE - firstRecordBytes;

    assertThat(verdict(plain, 1, (byte) 0, false)).containsExactly(NOW + 9_000, false);
    for (int fromEnd = 1; fromEnd <= shared; fromEnd++) {
      for (int value = Byte.MIN_VALUE; value <= Byte.MAX_VALUE; value++) {
        for (boolean keys : List.of(false, true)) {
          assertThat(verdict(plain, fromEnd, (byte) value, keys))
              .as("%s at %s from the end", value, fromEnd)
              .isEqualTo(verdict(withHeader, fromEnd, (byte) value, keys));
        }
      }
    }
  }
}
