package io.millrace.coordination.replay;

import org.apache.kafka.common.KafkaException;

/// A batch with a valid checksum cannot be replayed.
final class UnreadableRecordException extends KafkaException {
  private static final long serialVersionUID = 1L;

  final long batchOffset;

  /// The records of the batch below this offset have been replayed.
  final long recordOffset;

  UnreadableRecordException(long batchOffset, long recordOffset, Exception cause) {
    super("Cannot read the record at offset " + recordOffset, cause);
    this.batchOffset = batchOffset;
    this.recordOffset = recordOffset;
  }
}
