package io.millrace.log.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.millrace.log.codec.UnreadableBatchException.Reason;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RecordStreamTest {

  /// Codecs that a record of 400 MB in a batch of less than 2 MB needs.
  private static final EnumSet<CompressionType> DENSE =
      EnumSet.of(CompressionType.GZIP, CompressionType.LZ4, CompressionType.ZSTD);

  private final Random random = new Random(18);

  @ParameterizedTest
  @EnumSource
  void readsWhatKafkaReads(CompressionType codec) throws Exception {
    for (int i = 0; i < 40; i++) {
      ByteBuffer batch = batch(codec, 1 + random.nextInt(200), random.nextInt(3_000));

      List<Record> expected = new ArrayList<>();
      only(batch).forEach(expected::add);

      assertThat(whole(batch)).isEqualTo(expected);
      assertSkimmed(batch, expected);
      assertBeginnings(batch, expected);
    }
  }

  private static void assertBeginnings(ByteBuffer batch, List<Record> expected) throws Exception {
    int seen = 0;
    try (RecordStream records = RecordStream.open(batch)) {
      while (records.next()) {
        Record record = expected.get(seen++);
        if (seen % 3 > 0) {
          assertThat(records.key(5)).isEqualTo(beginning(record.key()));
        }
        assertThat(records.valueSize()).isEqualTo(record.valueSize());
        if (seen % 4 > 0) {
          assertThat(records.value(5)).isEqualTo(beginning(record.value()));
        }
        if (seen % 5 > 0) {
          int[] headers = {0};
          records.headers(
              new HeaderReader() {
                @Override
                public int nameBytes(int index) {
                  return 1_000;
                }

                @Override
                public int valueBytes(int index) {
                  return 5;
                }

                @Override
                public void header(int index, byte[] name, byte @Nullable [] value, int valueSize) {
                  Header header = record.headers()[headers[0]++];
                  assertThat(new String(name, StandardCharsets.UTF_8)).isEqualTo(header.key());
                  byte[] all = header.value();
                  assertThat(value).isEqualTo(all == null ? null : beginning(ByteBuffer.wrap(all)));
                }
              });
          assertThat(headers[0]).isEqualTo(record.headers().length);
        }
      }
    }
    assertThat(seen).isEqualTo(expected.size());
  }

  private static byte @Nullable [] beginning(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return null;
    }
    byte[] five = new byte[Math.min(5, bytes.remaining())];
    bytes.duplicate().get(five);
    return five;
  }

  private static void assertSkimmed(ByteBuffer batch, List<Record> expected) throws Exception {
    int seen = 0;
    try (RecordStream records = RecordStream.open(batch)) {
      while (records.next()) {
        Record record = expected.get(seen++);
        assertThat(records.offset()).isEqualTo(record.offset());
        assertThat(records.timestamp()).isEqualTo(record.timestamp());
        assertThat(records.hasKey()).isEqualTo(record.hasKey());
        if (seen % 3 == 0) {
          assertThat(records.key()).isEqualTo(record.key());
        }
        if (seen % 2 == 0) {
          assertThat(records.hasValue()).isEqualTo(record.hasValue());
        }
      }
    }
    assertThat(seen).isEqualTo(expected.size());
  }

  @ParameterizedTest
  @EnumSource
  void hostileBatchesCostLittleAndAreRefused(CompressionType codec) {
    for (HostileBatch kind : HostileBatch.values()) {
      if (kind == HostileBatch.BOMB && !DENSE.contains(codec)) {
        continue;
      }
      ByteBuffer batch = ByteBuffer.wrap(kind.with(codec));
      long before = allocated();

      assertThatThrownBy(() -> RecordStream.check(batch))
          .as("%s %s", kind, codec)
          .isInstanceOf(UnreadableBatchException.class);

      assertThat(allocated() - before).as("%s %s", kind, codec).isLessThan(6 << 20);
    }
  }

  @Test
  void anyBatchMayHoldAQuarterOfAGigabyteAndNoneMuchMore() throws Exception {
    int allowed = (int) BatchLimits.contentOf(0) - 20;
    RecordStream.check(ByteBuffer.wrap(HostileBatch.zeros(CompressionType.ZSTD, allowed)));

    ByteBuffer over = ByteBuffer.wrap(HostileBatch.zeros(CompressionType.ZSTD, allowed + 20));

    assertThatThrownBy(() -> RecordStream.check(over))
        .isInstanceOfSatisfying(
            UnreadableBatchException.class,
            e -> assertThat(e.reason()).isEqualTo(Reason.TOO_LARGE));
  }

  @Test
  void largeBatchesMayHoldMore() throws Exception {
    // 19 MB of snappy.
    RecordStream.check(ByteBuffer.wrap(HostileBatch.zeros(CompressionType.SNAPPY, 400_000_000)));
  }

  /// Kafka's own answer is the measure: what it reads is read the same.
  @ParameterizedTest
  @EnumSource
  void mutatedBatchesAreReadAsKafkaReadsThemOrRefused(CompressionType codec) throws Exception {
    int sound = 0;
    for (int i = 0; i < 3_000; i++) {
      byte[] bytes = batch(codec, 1 + random.nextInt(20), random.nextInt(300)).array();
      for (int n = random.nextInt(4); n > 0; n--) {
        bytes[61 + random.nextInt(bytes.length - 61)] = (byte) random.nextInt(256);
      }
      ByteBuffer batch = ByteBuffer.wrap(bytes);
      List<Record> read;
      try {
        read = whole(batch);
        RecordStream.check(batch);
      } catch (UnreadableBatchException e) {
        continue;
      }
      sound++;
      List<Record> expected = new ArrayList<>();
      try (CloseableIterator<Record> records =
          only(batch).streamingIterator(BufferSupplier.NO_CACHING)) {
        records.forEachRemaining(expected::add);
      }
      assertThat(read).isEqualTo(expected);
    }
    assertThat(sound).isGreaterThan(700);
  }

  @Test
  void oldMessagesAreReadWithinALimit() throws Exception {
    for (byte magic = 0; magic < 2; magic++) {
      for (CompressionType codec :
          List.of(CompressionType.GZIP, CompressionType.SNAPPY, CompressionType.LZ4)) {
        ByteBuffer batch = old(magic, codec, 3, 50);
        assertThat(OldBatch.records(batch)).hasSize(3);

        // The inner message says that it has 1.9 GB.
        byte[] lie = old(magic, CompressionType.NONE, 1, 50).array();
        ByteBuffer.wrap(lie).putInt(8, 1_900_000_000);
        byte[] value =
            HostileBatch.compressed(
                codec,
                out -> {
                  try {
                    out.write(lie);
                  } catch (java.io.IOException e) {
                    throw new java.io.UncheckedIOException(e);
                  }
                });
        ByteBuffer wrapper = ByteBuffer.allocate(8 + 4 + 6 + magic * 8 + 8 + value.length);
        wrapper.putLong(0).putInt(wrapper.capacity() - 12).putInt(0).put(magic).put(codec.id);
        wrapper.position(18 + magic * 8).putInt(-1).putInt(value.length).put(value).flip();
        assertThatThrownBy(() -> OldBatch.records(wrapper))
            .isInstanceOf(UnreadableBatchException.class);
      }
    }
  }

  private ByteBuffer old(byte magic, CompressionType codec, int count, int valueBytes) {
    SimpleRecord[] records = new SimpleRecord[count];
    for (int i = 0; i < count; i++) {
      records[i] = new SimpleRecord(5, bytes(5), bytes(valueBytes));
    }
    return copy(MemoryRecords.withRecords(magic, Compression.of(codec).build(), records));
  }

  private ByteBuffer batch(CompressionType codec, int count, int valueBytes) {
    SimpleRecord[] records = new SimpleRecord[count];
    for (int i = 0; i < count; i++) {
      records[i] =
          new SimpleRecord(
              1_000 + random.nextInt(1_000),
              random.nextInt(5) == 0 ? null : bytes(random.nextInt(30)),
              random.nextInt(5) == 0 ? null : bytes(random.nextInt(valueBytes + 1)),
              random.nextInt(4) == 0
                  ? new Header[] {new RecordHeader("a", null), new RecordHeader("b", bytes(9))}
                  : new Header[0]);
    }
    return copy(MemoryRecords.withRecords(77, Compression.of(codec).build(), records));
  }

  /// Half of them repeat, so that there is something to compress.
  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    if (random.nextBoolean()) {
      random.nextBytes(bytes);
    }
    return bytes;
  }

  private static ByteBuffer copy(MemoryRecords records) {
    byte[] bytes = new byte[records.sizeInBytes()];
    records.buffer().get(0, bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static List<Record> whole(ByteBuffer batch) throws UnreadableBatchException {
    List<Record> all = new ArrayList<>();
    try (RecordStream records = RecordStream.open(batch)) {
      for (Record record = records.nextWhole(BatchLimits.WHOLE_RECORD);
          record != null;
          record = records.nextWhole(BatchLimits.WHOLE_RECORD)) {
        all.add(record);
      }
    }
    return all;
  }

  private static RecordBatch only(ByteBuffer batch) {
    return MemoryRecords.readableRecords(batch.duplicate()).batches().iterator().next();
  }

  private static long allocated() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
        .getThreadAllocatedBytes(Thread.currentThread().threadId());
  }
}
