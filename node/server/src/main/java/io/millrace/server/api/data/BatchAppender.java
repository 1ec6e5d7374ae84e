package io.millrace.server.api.data;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.BatchOpening;
import io.millrace.log.append.InlineValidator;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import io.millrace.network.request.connection.Pause;
import io.millrace.network.request.connection.WireConnection;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Appends;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Workers;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Validates and appends the batch at a [ProduceCursor]. It leaves a long decompression, and an
/// append to a slow disk, to a worker. Belongs to the connection's loop.
final class BatchAppender {

  private static final short FIRST_ZSTD_VERSION = 7;
  private static final int LENGTH_OFFSET = 8;
  private static final int LENGTH_OVERHEAD = 12;
  private static final int MAGIC_OFFSET = 16;
  private static final int MAX_TIMESTAMP_OFFSET = 35;

  private final WireConnection connection;
  private final ClusterTopics topics;
  private final Workers workers;
  private final InlineValidator validator = new InlineValidator();
  private short version;
  private short acks;
  private boolean awaitsDisk;

  // The output of a worker, until the request resumes.
  private @Nullable BatchOpening opened;
  private @Nullable AppendResult appended;

  BatchAppender(WireConnection connection, ClusterTopics topics, Workers workers) {
    this.connection = connection;
    this.topics = topics;
    this.workers = workers;
  }

  void beginTurn(short requestVersion, short requiredAcks) {
    version = requestVersion;
    acks = requiredAcks;
    validator.beginTurn();
  }

  /// @param into filled unless a worker appends
  /// @return null if the request is suspended; the next call continues with the same batch
  @Nullable AppendResult append(
      Partition partition,
      ByteBuffer bytes,
      int at,
      int length,
      @Nullable ProduceTransaction transaction,
      AppendResult into) {
    AppendResult result = into;
    if (appended != null) {
      result = appended;
      appended = null;
    } else if (opened != null) {
      storeOpened(partition, opened, result);
      opened = null;
    } else if (isValid(bytes, at, length, transaction != null, result)
        && (transaction == null || transaction.admit(partition, result))) {
      openAndStore(partition, bytes, at, length, result);
    } else {
      return result;
    }
    if (awaitsDisk) {
      return null;
    }
    if (result.opening() instanceof BatchOpening opening) {
      openOnWorker(opening, copy(bytes, at, length));
      return null;
    }
    if (transaction != null) {
      transaction.afterAppend(bytes, at, result);
    }
    return result;
  }

  private boolean isValid(
      ByteBuffer bytes, int at, int length, boolean hasTransaction, AppendResult result) {
    if (formatFault(bytes, at, length) instanceof String fault) {
      result.refuse(
          Errors.INVALID_RECORD, "Produce requests with version " + version + " " + fault);
    } else if (!hasTransaction && BatchHeader.isTransactional(bytes, at)) {
      result.refuse(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null);
    } else if (version < FIRST_ZSTD_VERSION
        && BatchHeader.codec(bytes, at) == CompressionType.ZSTD.id) {
      result.refuse(Errors.UNSUPPORTED_COMPRESSION_TYPE, null);
    } else {
      return true;
    }
    return false;
  }

  private static @Nullable String formatFault(ByteBuffer bytes, int at, int length) {
    if (length < BatchHeader.SIZE) {
      return "must have exactly one record batch per partition";
    }
    if (bytes.get(at + MAGIC_OFFSET) != RecordBatch.MAGIC_VALUE_V2) {
      return "are only allowed to contain record batches with magic version 2";
    }
    return bytes.getInt(at + LENGTH_OFFSET) != length - LENGTH_OVERHEAD
        ? "are only allowed to contain exactly one record batch per partition"
        : null;
  }

  /// Decompresses before the partition's guard is taken. A batch that this loop does not finish
  /// gets an [AppendResult#opening].
  private void openAndStore(
      Partition partition, ByteBuffer bytes, int at, int length, AppendResult result) {
    LogConfig config = partition.logConfig();
    int codec = BatchHeader.codec(bytes, at);
    boolean keepsCodec = config.recompression(codec) == null;
    // The append refuses the last two without decompression.
    if ((keepsCodec && codec == CompressionType.NONE.id)
        || length > config.maxMessageBytes()
        || !partition.isLeader()) {
      store(partition, bytes, at, length, AppendOrigin.CLIENT, result);
    } else if (keepsCodec && validator.accepts(bytes, at, length, config, partition.nowMs())) {
      store(partition, bytes, at, length, AppendOrigin.CLIENT_OPENED, result);
    } else {
      var opening = new BatchOpening(config, version, partition.nowMs());
      if (!keepsCodec && validator.recompresses(opening, bytes, at, length)) {
        storeOpened(partition, opening, result);
      } else {
        result.defer(opening);
      }
    }
  }

  private void openOnWorker(BatchOpening opening, ByteBuffer batch) {
    connection.pauses().hold(Pause.DECOMPRESSION);
    workers.execute(
        connection.counted(() -> {
          try {
            opening.run(batch);
          } finally {
            connection.context().mailbox().post(() -> onOpened(opening));
          }
        }));
  }

  private void onOpened(BatchOpening opening) {
    opened = opening;
    connection.pauses().release(Pause.DECOMPRESSION);
  }

  private void storeOpened(Partition partition, BatchOpening batch, AppendResult result) {
    if (batch.error() == Errors.NONE) {
      AppendOrigin origin = AppendOrigin.CLIENT_OPENED;
      store(partition, batch.bytes(), batch.position(), batch.length(), origin, result);
    } else {
      partition.appends().refuse(batch, result);
    }
  }

  /// A worker makes the append if the disk is slow, or repeats one that the loop has abandoned.
  private void store(
      Partition partition,
      ByteBuffer bytes,
      int at,
      int length,
      AppendOrigin origin,
      AppendResult result) {
    // A worker's append may outlive this request.
    short required = acks;
    short apiVersion = version;
    // An append sets these fields in place, even if it fails.
    long baseOffset = bytes.getLong(at);
    long crcAndAttributes = bytes.getLong(at + MAGIC_OFFSET);
    long maxTimestamp = bytes.getLong(at + MAX_TIMESTAMP_OFFSET);
    Appends appends = partition.appends();
    if (!SlowAppend.isNeeded(partition, topics)) {
      appends.append(bytes, at, length, required, origin, apiVersion, -1, result);
      if (result.error() != Errors.KAFKA_STORAGE_ERROR || !SlowAppend.isNeeded(partition, topics)) {
        return;
      }
    }
    ByteBuffer batch =
        copy(bytes, at, length)
            .putLong(0, baseOffset)
            .putLong(MAGIC_OFFSET, crcAndAttributes)
            .putLong(MAX_TIMESTAMP_OFFSET, maxTimestamp);
    awaitsDisk = true;
    connection.pauses().hold(Pause.SLOW_DISK);
    new SlowAppend(connection, topics, partition, this::onAppended)
        .begin(slow -> appends.append(batch, 0, length, required, origin, apiVersion, -1, slow));
  }

  private void onAppended(AppendResult result) {
    awaitsDisk = false;
    appended = result;
    connection.pauses().release(Pause.SLOW_DISK);
  }

  /// The connection may close, and release its buffer, while a worker reads.
  private static ByteBuffer copy(ByteBuffer bytes, int at, int length) {
    return ByteBuffer.allocate(length).put(0, bytes, at, length);
  }
}
