package io.millrace.admin.records.search;

import io.millrace.admin.client.CallFailure;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Where a search goes on: for each partition the boundary between searched and other offsets.
///
/// As text it is a Base64 of varlongs, some 5 characters a partition.
public final class Cursor {

  private static final int MOST_BYTES = 10;

  private final long[] boundaries;

  Cursor(long[] boundaries) {
    this.boundaries = boundaries;
  }

  /// The first offset above the boundary; 0 for a partition that was added later.
  long boundary(int partition) {
    return partition < boundaries.length ? boundaries[partition] : 0;
  }

  /// @throws CallFailure where no search gave this
  public static Cursor parse(String text) throws CallFailure {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
      long[] boundaries = new long[bytes.remaining()];
      int partitions = 0;
      while (bytes.hasRemaining()) {
        boundaries[partitions++] = Math.max(0, ByteUtils.readVarlong(bytes));
      }
      return new Cursor(Arrays.copyOf(boundaries, partitions));
    } catch (IllegalArgumentException | BufferUnderflowException _) {
      throw CallFailure.badRequest("The page cursor is invalid. Start the search again");
    }
  }

  @Override
  public String toString() {
    ByteBuffer bytes = ByteBuffer.allocate(boundaries.length * MOST_BYTES);
    for (long offset : boundaries) {
      ByteUtils.writeVarlong(offset, bytes);
    }
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(Arrays.copyOf(bytes.array(), bytes.position()));
  }
}
