package io.millrace.network.limits;

import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/// Adds up an answer while it is made, where a small request may ask for a large one. Belongs to
/// who makes the answer.
public final class AnswerMeter {

  private final long limit;
  private final short version;
  private long bytes;

  /// @param version of the answer
  public AnswerMeter(short version) {
    this(version, HeapShares.answerBytes());
  }

  AnswerMeter(short version, long limit) {
    this.version = version;
    this.limit = limit;
  }

  /// @throws InvalidRequestException where the answer has become too large
  public void add(Message part) {
    bytes += part.size(new ObjectSerializationCache(), version);
    if (bytes > limit) {
      throw new InvalidRequestException(
          "The response would be larger than "
              + limit
              + " bytes, an eighth of the heap. Request less at a time.");
    }
  }
}
