package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.codec.HostileBatch;
import io.millrace.log.format.DamagedBatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What becomes of a batch that lies about its content: it is refused, and causes no trouble where
/// an earlier release has stored it.
class HostileBatchTest {

  private static final long DAMAGED = -2;

  @TempDir private Path parent = Path.of("");
  private final List<LogFixture> fixtures = new ArrayList<>();

  @AfterEach
  void close() {
    fixtures.forEach(LogFixture::close);
  }

  private LogFixture fixture(String name) {
    LogFixture fixture = new LogFixture(parent.resolve(name));
    fixtures.add(fixture);
    return fixture;
  }

  private static final List<byte[]> ALL = new ArrayList<>();

  /// Without those that are only too large for a producer.
  private static final List<byte[]> MALFORMED = new ArrayList<>();

  /// Some take a second to make.
  @BeforeAll
  static void make() {
    for (CompressionType codec : CompressionType.values()) {
      for (HostileBatch kind : HostileBatch.values()) {
        if (kind != HostileBatch.BOMB || codec == CompressionType.GZIP) {
          ALL.add(kind.with(codec));
        }
        if (kind != HostileBatch.BOMB && kind != HostileBatch.ZSTD_BOMB) {
          MALFORMED.add(ALL.getLast());
        }
      }
    }
  }

  private static List<ByteBuffer> hostile() {
    return ALL.stream().map(bytes -> ByteBuffer.wrap(bytes.clone())).toList();
  }

  private static List<ByteBuffer> malformed() {
    return MALFORMED.stream().map(bytes -> ByteBuffer.wrap(bytes.clone())).toList();
  }

  @Test
  void isRefused() {
    LogFixture compacted = fixture("compacted").with("cleanup.policy", "compact");
    LogFixture converted = fixture("converted").with("compression.type", "uncompressed");
    for (LogFixture on : List.of(fixture("plain"), compacted, converted)) {
      on.with("max.message.bytes", 10 << 20);
      for (ByteBuffer batch : hostile()) {
        assertThat(on.refused(batch).error()).isEqualTo(Errors.INVALID_RECORD);
      }
      assertThat(on.log().logEndOffset()).isZero();
    }
  }

  /// Two megabytes of zeros in a few bytes: a loop must not wait for it.
  @Test
  void whatTakesLongIsLeftToAWorkerAndStoredThen() {
    for (String setting : List.of("cleanup.policy=delete", "compression.type=gzip")) {
      LogFixture on =
          fixture(setting)
              .with(
                  setting.substring(0, setting.indexOf('=')),
                  setting.substring(setting.indexOf('=') + 1));
      on.with("message.timestamp.type", "LogAppendTime");
      ByteBuffer batch = ByteBuffer.wrap(HostileBatch.zeros(CompressionType.ZSTD, 2 << 20));

      AppendOutcome first = on.append(batch.duplicate(), AppendOrigin.CLIENT);

      assertThat(first).isInstanceOf(AppendOutcome.Refused.class);
      assertThat(((AppendOutcome.Refused) first).opening()).isNotNull();
      assertThat(on.log().logEndOffset()).isZero();
      assertThat(on.appended(batch).logAppendTimeMs()).isEqualTo(StagedWorld.START_MS);
      assertThat(on.readAll(0)).singleElement().matches(record -> record.valueSize() == 2 << 20);
    }
  }

  @Test
  void ifStoredAnswersASearchWithAnError() throws IOException {
    for (ByteBuffer batch : malformed()) {
      if (batch.getShort(21) == CompressionType.NONE.id) {
        continue;
      }
      LogFixture on = fixture("plain-" + fixtures.size()).with("max.message.bytes", 10 << 20);
      on.appended(batch().at(StagedWorld.START_MS).of(1));
      store(on, batch, StagedWorld.START_MS + 10);
      on.appended(batch().at(StagedWorld.START_MS + 5).of(1));

      assertThat(on.log().searchTimestamp(StagedWorld.START_MS).offset()).isZero();
      assertThat(offsetOrError(() -> on.log().searchTimestamp(StagedWorld.START_MS + 7)))
          .isIn(1L, DAMAGED);
      assertThat(offsetOrError(on.log()::maxTimestamp)).isIn(1L, DAMAGED);
      on.close();
    }
  }

  private interface Search {
    OffsetTimestamp run() throws IOException;
  }

  private static long offsetOrError(Search search) throws IOException {
    try {
      return search.run().offset();
    } catch (DamagedBatchException e) {
      return DAMAGED;
    }
  }

  @Test
  void staysAsItIsWhileOthersAreCompacted() throws IOException {
    LogFixture on = fixture("later").with("max.message.bytes", 10 << 20);
    List<byte[]> stored = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      for (ByteBuffer batch : malformed()) {
        on.appended(batch().at(StagedWorld.START_MS).of(3));
        if (batch.getShort(21) != CompressionType.NONE.id) {
          store(on, batch, StagedWorld.START_MS);
          stored.add(batch.array());
        }
      }
    }
    on.with("cleanup.policy", "compact");
    on.log().roll();
    on.appended(batch().of(1));
    on.flush(true);
    long before = on.log().size();

    on.compact(1_000_000);

    int others = 0;
    int kept = 0;
    for (long next = 0; next < on.log().logEndOffset(); ) {
      LogRead read = on.log().read(next, Integer.MAX_VALUE, on.log().logEndOffset(), true);
      for (var batch : LogFixture.records((LogRead.Data) read).batches()) {
        next = batch.nextOffset();
        if (batch.isCompressed()) {
          ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
          batch.writeTo(bytes);
          assertThat(Arrays.equals(bytes.array(), stored.get(kept++))).isTrue();
        } else {
          others += batch.countOrNull();
        }
      }
    }
    assertThat(kept).isEqualTo(stored.size());
    assertThat(others).isEqualTo(3 + 1);
    assertThat(on.log().size()).isLessThan(before);
  }

  /// A follower does not read records.
  private static void store(LogFixture on, ByteBuffer batch, long timestampMs) {
    batch.putLong(0, on.log().logEndOffset()).putInt(12, on.leaderEpoch);
    batch.putLong(27, timestampMs).putLong(35, timestampMs);
    HostileBatch.sealed(batch.array());
    assertThat(on.follow(batch)).isInstanceOf(AppendOutcome.Appended.class);
  }
}
