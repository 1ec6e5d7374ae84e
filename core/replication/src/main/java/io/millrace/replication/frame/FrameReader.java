package io.millrace.replication.frame;

import io.millrace.peer.MalformedResponseException;
import io.millrace.peer.WireTags;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Reads the response to a [FrameRequest] in place. Reused for each response.
///
/// Its methods throw [MalformedResponseException].
public final class FrameReader {

  private Errors error = Errors.NONE;
  private long heldNanos;
  private int nextRow;
  private int end;

  /// @param body a Fetch response, from its first field on
  /// @param number of the request
  /// @return whether it has a frame
  public boolean open(ByteBuffer body, long number) {
    try {
      body.getInt(); // throttle time
      error = Errors.forCode(body.getShort());
      body.getInt(); // session id
      require(ByteUtils.readUnsignedVarint(body) <= 1, "partitions beside a frame");
      for (int tags = ByteUtils.readUnsignedVarint(body); tags > 0; tags--) {
        int tag = ByteUtils.readUnsignedVarint(body);
        int size = ByteUtils.readUnsignedVarint(body);
        require(size >= 0 && size <= body.remaining(), "a tagged field beyond its response");
        end = body.position() + size;
        if (tag == WireTags.FRAMES) {
          require(body.limit(end).getLong() == number, "a frame out of order");
          heldNanos = Math.max(0, body.getInt()) * 1_000L;
          nextRow = body.position();
          return true;
        }
        body.position(end);
      }
      return false;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new MalformedResponseException("a truncated frame", e);
    }
  }

  public Errors error() {
    return error;
  }

  /// How long the leader held the request.
  public long heldNanos() {
    return heldNanos;
  }

  /// @param body as given to [#open]; its position and limit may have changed since
  /// @return false at the end of the frame
  public boolean next(ByteBuffer body, Row into) {
    if (nextRow == end) {
      return false;
    }
    require(end - nextRow >= Row.HEADER_BYTES, "a truncated row");
    into.readHeader(body.limit(end).position(nextRow));
    require(into.length >= 0 && into.length <= body.remaining(), "records beyond their frame");
    nextRow = body.position() + into.length;
    body.clear();
    return true;
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new MalformedResponseException(problem, null);
    }
  }
}
