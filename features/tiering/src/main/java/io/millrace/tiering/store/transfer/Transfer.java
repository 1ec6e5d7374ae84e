package io.millrace.tiering.store.transfer;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Fills or drains a buffer of the content that begins at `position`.
@FunctionalInterface
public interface Transfer {
  void at(ByteBuffer content, long position) throws IOException;
}
