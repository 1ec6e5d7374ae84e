package io.millrace.log.append;

import com.github.luben.zstd.Zstd;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.common.utils.internals.PrimitiveRef;
import org.apache.kafka.storage.internals.log.LogValidator;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.SnappyCodec;

/// What Kafka's own classes make of a producer's batch.
final class KafkaVerdict {

  static final long OFFSET = 1_000;
  static final int EPOCH = 5;

  private static final int MAX_RECORD_BYTES = 4 << 20;
  private static final Time CLOCK = returning(Time.class, RandomBatch.NOW);
  private static final LogValidator.MetricsRecorder NO_METRICS =
      returning(LogValidator.MetricsRecorder.class, null);

  /// @param invalidRecords their indexes
  /// @param stored empty after an error
  record Verdict(Errors error, List<Integer> invalidRecords, ByteBuffer stored) {
    static Verdict refused(Errors error, List<Integer> invalidRecords) {
      return new Verdict(error, invalidRecords, ByteBuffer.allocate(0));
    }
  }

  /// The rows of docs/differences.md. Each is a reason to refuse a batch that Kafka may store.
  enum Difference {
    /// "a batch whose records cannot be decoded"
    UNDECODABLE,
    /// "an incomplete or invalid snappy or zstd frame after the last record"
    INCOMPLETE_FRAME,
    /// "offset deltas"
    OFFSET_DELTAS,
    /// "a key, value or header length below -1"
    NEGATIVE_LENGTH,
    /// "a producer's batch that is marked `LogAppendTime`"
    LOG_APPEND_TIME
  }

  private KafkaVerdict() {}

  /// The checksum, which `UnifiedLog` checks first, and `LogValidator`.
  static Verdict of(byte[] bytes, LogConfig config) {
    MemoryRecords records = MemoryRecords.readableRecords(ByteBuffer.wrap(bytes.clone()));
    try {
      var batch = records.batches().iterator().next();
      batch.ensureValid();
      var result =
          new LogValidator(
                  records,
                  new TopicPartition("orders", 0),
                  CLOCK,
                  batch.compressionType(),
                  config.compression() instanceof Compression target
                      ? target
                      : Compression.of(batch.compressionType()).build(),
                  config.compact(),
                  batch.magic(),
                  config.timestampType(),
                  config.timestampBeforeMaxMs(),
                  config.timestampAfterMaxMs(),
                  EPOCH,
                  org.apache.kafka.storage.internals.log.AppendOrigin.CLIENT,
                  config.maxDecompressedRecordBytes())
              .validateMessagesAndAssignOffsets(
                  PrimitiveRef.ofLong(OFFSET), NO_METRICS, BufferSupplier.NO_CACHING);
      return new Verdict(Errors.NONE, List.of(), result.validatedRecords().buffer());
    } catch (RecordValidationException e) {
      return Verdict.refused(
          Errors.forException(e.invalidException()),
          e.recordErrors().stream()
              .map((ProduceResponse.RecordError it) -> it.batchIndex)
              .toList());
    } catch (RuntimeException | Error e) {
      return Verdict.refused(Errors.forException(e), List.of());
    }
  }

  /// Found without Millrace's decoders; null if the verdicts must be equal.
  static @Nullable Difference difference(byte[] bytes) {
    DefaultRecordBatch batch = batch(ByteBuffer.wrap(bytes));
    if (!batch.isValid()) {
      return null;
    }
    if (batch.timestampType() == TimestampType.LOG_APPEND_TIME) {
      return Difference.LOG_APPEND_TIME;
    }
    try {
      List<Record> records = records(batch);
      for (int i = 0; i < records.size(); i++) {
        if (records.get(i).offset() != i) {
          return Difference.OFFSET_DELTAS;
        }
      }
      if (endsWithinFrame(batch, Arrays.copyOfRange(bytes, BatchHeader.SIZE, bytes.length))) {
        return Difference.INCOMPLETE_FRAME;
      }
      return hasLengthBelowNull(batch) ? Difference.NEGATIVE_LENGTH : null;
    } catch (IOException | RuntimeException | Error _) {
      return Difference.UNDECODABLE;
    }
  }

  private static boolean endsWithinFrame(DefaultRecordBatch batch, byte[] compressed) {
    ByteBuffer rest = ByteBuffer.wrap(compressed);
    try {
      if (batch.compressionType() == CompressionType.ZSTD) {
        while (rest.hasRemaining()) {
          int size = (int) Zstd.findFrameCompressedSize(compressed, rest.position());
          rest.position(size > 0 ? rest.position() + size : -1);
        }
      } else if (batch.compressionType() == CompressionType.SNAPPY
          && SnappyCodec.hasMagicHeaderPrefix(compressed)) {
        while (rest.hasRemaining()) {
          int at = rest.position();
          int size =
              SnappyCodec.hasMagicHeaderPrefix(Arrays.copyOfRange(compressed, at, at + 8))
                  ? SnappyCodec.headerSize()
                  : Integer.BYTES + rest.getInt();
          rest.position(at + size);
        }
      }
      return false;
    } catch (RuntimeException _) {
      return true;
    }
  }

  private static boolean hasLengthBelowNull(DefaultRecordBatch batch) throws IOException {
    try (InputStream in = batch.recordInputStream(BufferSupplier.NO_CACHING)) {
      int lowest = 0;
      for (int i = batch.countOrNull(); i > 0; i--) {
        ByteBuffer record = ByteBuffer.wrap(in.readNBytes(ByteUtils.readVarint(in)));
        ByteUtils.readVarlong(record.position(1));
        ByteUtils.readVarint(record);
        lowest = Math.min(lowest, Math.min(skipField(record), skipField(record)));
        for (int fields = 2 * ByteUtils.readVarint(record); fields > 0; fields--) {
          lowest = Math.min(lowest, skipField(record));
        }
      }
      return lowest < -1;
    }
  }

  private static int skipField(ByteBuffer record) {
    int length = ByteUtils.readVarint(record);
    record.position(record.position() + Math.max(0, length));
    return length;
  }

  static DefaultRecordBatch batch(ByteBuffer bytes) {
    return (DefaultRecordBatch)
        MemoryRecords.readableRecords(bytes.duplicate()).batches().iterator().next();
  }

  static List<Record> records(DefaultRecordBatch batch) {
    List<Record> all = new ArrayList<>();
    try (var records = batch.streamingIterator(BufferSupplier.NO_CACHING, MAX_RECORD_BYTES)) {
      records.forEachRemaining(all::add);
    }
    return all;
  }

  private static <T> T returning(Class<T> type, @Nullable Object result) {
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> result));
  }
}
