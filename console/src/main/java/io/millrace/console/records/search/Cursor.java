package io.millrace.console.records.search;

import io.millrace.admin.client.CallFailure;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Where a search goes on: for each partition the offset up to which it is not searched yet.
///
/// As text it is a Base64 of varlongs, some 5 characters a partition.
public final class Cursor {

  private static final int MOST_BYTES = 10;

  private final long[] until;

  Cursor(long[] until) {
    this.until = until;
  }

  /// The first offset of a partition that needs no search; 0 for a partition that is newer.
  long until(int partition) {
    return partition < until.length ? until[partition] : 0;
  }

  /// @throws CallFailure where no search gave this
  public static Cursor parse(String text) throws CallFailure {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
      long[] until = new long[bytes.remaining()];
      int partitions = 0;
      while (bytes.hasRemaining()) {
        until[partitions++] = Math.max(0, ByteUtils.readVarlong(bytes));
      }
      return new Cursor(Arrays.copyOf(until, partitions));
    } catch (IllegalArgumentException | BufferUnderflowException _) {
      throw CallFailure.badRequest("There is no such place to go on");
    }
  }

  @Override
  public String toString() {
    ByteBuffer bytes = ByteBuffer.allocate(until.length * MOST_BYTES);
    for (long offset : until) {
      ByteUtils.writeVarlong(offset, bytes);
    }
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(Arrays.copyOf(bytes.array(), bytes.position()));
  }
}
