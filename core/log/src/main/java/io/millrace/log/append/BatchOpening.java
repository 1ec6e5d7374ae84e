package io.millrace.log.append;

import io.millrace.log.config.LogConfig;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Validates a client's batch, and recompresses it if the topic requires that, without the
/// partition's guard. The result is appended as [AppendOrigin#CLIENT_OPENED].
public final class BatchOpening {

  private final LeaderValidator validator = new LeaderValidator();
  private final LogConfig config;
  private final short produceVersion;
  private final long nowMs;
  private boolean isDone;
  private int receivedBytes;

  /// @param config the topic's settings when the batch arrived
  public BatchOpening(LogConfig config, short produceVersion, long nowMs) {
    this.config = config;
    this.produceVersion = produceVersion;
    this.nowMs = nowMs;
  }

  /// May take long: for workers.
  ///
  /// @param batch from 0 to its capacity; it is changed
  public void run(ByteBuffer batch) {
    run(batch, 0, batch.capacity(), Long.MAX_VALUE);
  }

  /// @return false if the batch has more than `maxBytes` of records
  boolean run(ByteBuffer bytes, int at, int size, long maxBytes) {
    receivedBytes = size;
    validator.open(bytes, at, size, config, produceVersion, nowMs, maxBytes);
    isDone = validator.opening() == null;
    return isDone;
  }

  /// The size of the batch as the client sent it.
  public int receivedBytes() {
    return receivedBytes;
  }

  long decompressedBytes() {
    return validator.decompressedBytes();
  }

  /// NONE where the batch can be appended.
  public Errors error() {
    return isDone ? validator.error() : Errors.UNKNOWN_SERVER_ERROR;
  }

  public String message() {
    return validator.message();
  }

  public List<RecordError> recordErrors() {
    return validator.recordErrors();
  }

  /// What to append, from [#position] on.
  public ByteBuffer bytes() {
    return validator.bytes();
  }

  public int position() {
    return validator.position();
  }

  public int length() {
    return validator.length();
  }
}
