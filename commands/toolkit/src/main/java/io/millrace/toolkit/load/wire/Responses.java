package io.millrace.toolkit.load.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;

/// Reads responses from behind their correlation id. The accessors describe the last one.
public final class Responses {
  private static final int TOPIC_ID_BYTES = 16;

  private final Wire wire = new Wire();
  private Errors error = Errors.NONE;
  private int throttleMs;
  private int producedPartition;
  private long baseOffset;
  private int sessionId;

  /// Receives each partition of a Fetch response.
  @FunctionalInterface
  public interface FetchedPartition {
    /// @param records between its position and limit; the callee may move the position
    void onPartition(int partition, Errors error, long highWatermark, ByteBuffer records);
  }

  /// The response to [Requests#other].
  public static <T extends ApiMessage> T other(ByteBuffer in, short version, T response) {
    new Wire()
        .over(in, ApiKeys.forId(response.apiKey()).responseHeaderVersion(version) > 0)
        .skipTags();
    response.read(new ByteBufferAccessor(in), version);
    return response;
  }

  /// The response to a request for one partition.
  public void readProduce(ByteBuffer in, short version) {
    wire.over(in, version >= Requests.FLEXIBLE_PRODUCE).skipTags();
    if (wire.length() != 1 || skipTopic(version).length() != 1) {
      throw new IllegalArgumentException("a Produce response without exactly one partition");
    }
    producedPartition = in.getInt();
    error = errorOf(in.getShort());
    baseOffset = in.getLong();
    wire.skip(version >= 5 ? 2 * Long.BYTES : Long.BYTES); // append time, log start offset
    if (version >= 8) {
      for (int recordErrors = wire.length(); recordErrors > 0; recordErrors--) {
        wire.skip(Integer.BYTES).skipString().skipTags();
      }
      wire.skipString(); // error message
    }
    wire.skipTags().skipTags();
    throttleMs = in.getInt();
  }

  public void readFetch(ByteBuffer in, short version, FetchedPartition receiver) {
    wire.over(in, version >= Requests.FLEXIBLE_FETCH).skipTags();
    throttleMs = in.getInt();
    error = version >= 7 ? errorOf(in.getShort()) : Errors.NONE;
    sessionId = version >= 7 ? in.getInt() : 0;
    for (int topics = wire.length(); topics > 0; topics--) {
      for (int partitions = skipTopic(version).length(); partitions > 0; partitions--) {
        readPartition(in, version, receiver);
      }
      wire.skipTags();
    }
  }

  private void readPartition(ByteBuffer in, short version, FetchedPartition receiver) {
    int partition = in.getInt();
    Errors partitionError = errorOf(in.getShort());
    long highWatermark = in.getLong();
    wire.skip(version >= 5 ? 2 * Long.BYTES : Long.BYTES); // last stable and log start offsets
    for (int aborted = wire.length(); aborted > 0; aborted--) {
      wire.skip(2 * Long.BYTES).skipTags();
    }
    wire.skip(version >= 11 ? Integer.BYTES : 0); // preferred read replica
    int length = wire.length();
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    int limit = in.limit();
    int end = in.position() + length;
    receiver.onPartition(partition, partitionError, highWatermark, in.limit(end));
    in.limit(limit).position(end);
    wire.skipTags();
  }

  private Wire skipTopic(short version) {
    return version >= Requests.TOPIC_IDS ? wire.skip(TOPIC_ID_BYTES) : wire.skipString();
  }

  private static Errors errorOf(short code) {
    return code == 0 ? Errors.NONE : Errors.forCode(code);
  }

  /// That of the Produce response's partition, or of the whole Fetch response.
  public Errors error() {
    return error;
  }

  public int throttleMs() {
    return throttleMs;
  }

  public int producedPartition() {
    return producedPartition;
  }

  public long baseOffset() {
    return baseOffset;
  }

  /// 0 if the broker keeps no fetch session.
  public int sessionId() {
    return sessionId;
  }
}
