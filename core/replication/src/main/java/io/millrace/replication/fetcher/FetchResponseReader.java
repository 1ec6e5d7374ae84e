package io.millrace.replication.fetcher;

import io.millrace.peer.MalformedResponseException;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.follower.Pipelining;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Walks a Fetch response of versions 13 to 18 where it was received, so that records go from there
/// to the log. Belongs to one fetcher; used again.
public final class FetchResponseReader {

  public static final short OLDEST_VERSION = 13;

  private static final int TAG_DIVERGING_EPOCH = 0;

  private final FetchedPartition partition = new FetchedPartition();
  private Errors error = Errors.NONE;
  private int sessionId;
  private long heldNanos = -1;

  // The place of the next slice.
  private int position;
  private int topicsLeft;
  private int partitionsLeft;

  /// Gets one partition after the other.
  @FunctionalInterface
  public interface Sink {
    /// @param partition used again for the next one
    /// @param response the memory that the records lie in; its position and limit mean nothing
    void accept(FetchedPartition partition, ByteBuffer response);
  }

  /// Of the whole response.
  public Errors error() {
    return error;
  }

  /// Of the session that the leader keeps, 0 when it keeps none.
  public int sessionId() {
    return sessionId;
  }

  /// How long the leader held the request; -1 unless the session is pipelined.
  public long heldNanos() {
    return heldNanos;
  }

  /// @param body from the first field on
  /// @throws MalformedResponseException when it is no Fetch response; some partitions may have been
  ///   given out by then
  public void read(ByteBuffer body, Sink sink) {
    open(body);
    readSlice(body, Integer.MAX_VALUE, sink);
  }

  /// Reads the fields before the first topic.
  void open(ByteBuffer body) {
    try {
      body.getInt(); // throttle time
      error = Errors.forCode(body.getShort());
      sessionId = body.getInt();
      topicsLeft = arrayLength(body);
      partitionsLeft = 0;
      position = body.position();
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new MalformedResponseException("a Fetch response", e);
    }
  }

  /// @return whether the response is read to its end
  boolean readSlice(ByteBuffer body, int maxPartitions, Sink sink) {
    ByteBuffer records = body.position(position).duplicate();
    try {
      int read = 0;
      while (partitionsLeft > 0 || topicsLeft > 0) {
        if (partitionsLeft == 0) {
          topicsLeft--;
          partition.topicId = new Uuid(body.getLong(), body.getLong());
          partitionsLeft = arrayLength(body);
        } else if (read++ == maxPartitions) {
          position = body.position();
          return false;
        } else {
          partitionsLeft--;
          readPartition(body);
          sink.accept(partition, records);
        }
        if (partitionsLeft == 0) {
          skipTags(body);
        }
      }
      readTags(body);
      return true;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new MalformedResponseException("a Fetch response", e);
    }
  }

  private void readTags(ByteBuffer in) {
    heldNanos = -1;
    for (int tags = ByteUtils.readUnsignedVarint(in); tags > 0; tags--) {
      int tag = ByteUtils.readUnsignedVarint(in);
      int size = ByteUtils.readUnsignedVarint(in);
      if (tag == Pipelining.TAG && size == Integer.BYTES) {
        heldNanos = Math.max(0, in.getInt()) * 1_000L;
      } else {
        skip(in, size);
      }
    }
  }

  private void readPartition(ByteBuffer in) {
    partition.index = in.getInt();
    partition.error = Errors.forCode(in.getShort());
    partition.highWatermark = in.getLong();
    in.getLong(); // last stable offset: follows from the records
    partition.logStartOffset = in.getLong();
    for (int aborted = arrayLength(in); aborted > 0; aborted--) {
      skip(in, 16);
      skipTags(in);
    }
    in.getInt(); // preferred read replica
    partition.recordsLength = arrayLength(in);
    partition.recordsAt = in.position();
    skip(in, partition.recordsLength);
    partition.divergingEpoch = -1;
    partition.divergingEndOffset = -1;
    partition.readOffset = -1;
    partition.nextOffset = -1;
    for (int tags = ByteUtils.readUnsignedVarint(in); tags > 0; tags--) {
      int tag = ByteUtils.readUnsignedVarint(in);
      int size = ByteUtils.readUnsignedVarint(in);
      int end = in.position() + size;
      if (tag == TAG_DIVERGING_EPOCH) {
        partition.divergingEpoch = in.getInt();
        partition.divergingEndOffset = in.getLong();
      } else if (tag == Pipelining.TAG && size == 2 * Long.BYTES) {
        partition.readOffset = in.getLong();
        partition.nextOffset = in.getLong();
      }
      in.position(end);
    }
  }

  /// 0 for null.
  private static int arrayLength(ByteBuffer in) {
    return Math.max(0, ByteUtils.readUnsignedVarint(in) - 1);
  }

  private static void skip(ByteBuffer in, int bytes) {
    if (bytes > in.remaining()) {
      throw new BufferUnderflowException();
    }
    in.position(in.position() + bytes);
  }

  private static void skipTags(ByteBuffer in) {
    for (int tags = ByteUtils.readUnsignedVarint(in); tags > 0; tags--) {
      ByteUtils.readUnsignedVarint(in);
      skip(in, ByteUtils.readUnsignedVarint(in));
    }
  }
}
