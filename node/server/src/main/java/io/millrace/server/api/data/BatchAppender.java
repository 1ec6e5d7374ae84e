package io.millrace.server.api.data;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.BatchOpening;
import io.millrace.log.append.InlineValidator;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import io.millrace.network.request.connection.Pause;
import io.millrace.network.request.connection.Progress;
import io.millrace.network.request.connection.RequestChannel;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Appends;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.Workers;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Validates and appends the batch at a [ProduceCursor]. It leaves a long decompression, and an
/// append to a slow disk, to a worker. Belongs to the connection's loop.
///
/// ```
///  IDLE          --refused, or appended on the loop-->      IDLE
///  IDLE          --a long decompression-->                  DECOMPRESSING
///  IDLE          --a slow disk-->                           APPENDING
///  DECOMPRESSING --resumed: refused, or appended-->         IDLE
///  DECOMPRESSING --resumed: a slow disk-->                  APPENDING
///  APPENDING     --resumed with the worker's result-->      IDLE
/// ```
///
/// An append can also return the batch for decompression ([AppendResult#opening]), in any state.
final class BatchAppender {

  private static final short FIRST_ZSTD_VERSION = 7;
  private static final int LENGTH_OFFSET = 8;
  private static final int LENGTH_OVERHEAD = 12;
  private static final int MAGIC_OFFSET = 16;
  private static final int MAX_TIMESTAMP_OFFSET = 35;

  private static final Progress AWAIT_DECOMPRESSION = new Progress.Wait(Pause.DECOMPRESSION);
  private static final Progress AWAIT_DISK = new Progress.Wait(Pause.SLOW_DISK);

  private enum State {
    IDLE,
    DECOMPRESSING,
    APPENDING
  }

  private final RequestChannel connection;
  private final ClusterTopics topics;
  private final Workers workers;
  private final InlineValidator validator = new InlineValidator();
  private short version;
  private short acks;
  private State state = State.IDLE;

  /// Set while DECOMPRESSING.
  private @Nullable BatchOpening opening;

  /// From the end of an append until [#takeResult].
  private @Nullable AppendResult outcome;

  BatchAppender(RequestChannel connection, ClusterTopics topics, Workers workers) {
    this.connection = connection;
    this.topics = topics;
    this.workers = workers;
  }

  void beginTurn(short requestVersion, short requiredAcks) {
    version = requestVersion;
    acks = requiredAcks;
    validator.beginTurn();
  }

  /// After a wait, the next call must pass the same batch.
  ///
  /// @param into filled unless a worker appends
  /// @return a wait for a worker, or done; [#takeResult] must then follow
  Progress append(
      Partition partition,
      ByteBuffer bytes,
      int at,
      int length,
      @Nullable ProduceTransaction transaction,
      AppendResult into) {
    State resumed = state;
    state = State.IDLE;
    AppendResult result = into;
    switch (resumed) {
      case IDLE -> {
        if (!isValid(bytes, at, length, transaction != null, into)
            || (transaction != null && !transaction.admit(partition, into))) {
          outcome = into;
          return Progress.DONE;
        }
        openAndStore(partition, bytes, at, length, into);
      }
      case DECOMPRESSING -> {
        storeOpened(partition, Invariant.present(opening, "decompressed batch"), into);
        opening = null;
      }
      case APPENDING -> result = Invariant.present(outcome, "result of a worker");
    }
    if (state == State.APPENDING) {
      return AWAIT_DISK;
    }
    if (result.opening() instanceof BatchOpening deferred) {
      return openOnWorker(deferred, copy(bytes, at, length));
    }
    if (transaction != null) {
      transaction.afterAppend(bytes, at, result);
    }
    outcome = result;
    return Progress.DONE;
  }

  AppendResult takeResult() {
    AppendResult result = Invariant.present(outcome, "result of an append");
    outcome = null;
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
      var rewrite = new BatchOpening(config, version, partition.nowMs());
      if (!keepsCodec && validator.recompresses(rewrite, bytes, at, length)) {
        storeOpened(partition, rewrite, result);
      } else {
        result.defer(rewrite);
      }
    }
  }

  private Progress openOnWorker(BatchOpening deferred, ByteBuffer batch) {
    state = State.DECOMPRESSING;
    opening = deferred;
    workers.execute(
        connection.counted(() -> {
          try {
            deferred.run(batch);
          } finally {
            connection.context().mailbox().post(() -> connection.resume(Pause.DECOMPRESSION));
          }
        }));
    return AWAIT_DECOMPRESSION;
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
    state = State.APPENDING;
    outcome = null;
    new SlowAppend(connection, topics, partition, this::onAppended)
        .begin(slow -> appends.append(batch, 0, length, required, origin, apiVersion, -1, slow));
  }

  private void onAppended(AppendResult result) {
    outcome = result;
    connection.resume(Pause.SLOW_DISK);
  }

  /// The connection may close, and release its buffer, while a worker reads.
  private static ByteBuffer copy(ByteBuffer bytes, int at, int length) {
    return ByteBuffer.allocate(length).put(0, bytes, at, length);
  }
}
