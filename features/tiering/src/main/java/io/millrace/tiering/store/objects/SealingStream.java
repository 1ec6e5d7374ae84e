package io.millrace.tiering.store.objects;

import io.millrace.tiering.store.transfer.Transfer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// The bytes of an object, made block by block while the store reads them.
final class SealingStream extends InputStream {
  private final Blocks blocks;
  private final int contentBytes;
  private final long salt;
  private final Transfer source;
  private ByteBuffer block = ByteBuffer.allocate(0);
  private int next;

  SealingStream(Blocks blocks, int contentBytes, long salt, Transfer source) {
    this.blocks = blocks;
    this.contentBytes = contentBytes;
    this.salt = salt;
    this.source = source;
  }

  @Override
  public int read() throws IOException {
    return fill() ? Byte.toUnsignedInt(block.get()) : -1;
  }

  @Override
  public int read(byte[] into, int at, int most) throws IOException {
    if (most > 0 && !fill()) {
      return -1;
    }
    int length = Math.min(most, block.remaining());
    block.get(into, at, length);
    return length;
  }

  private boolean fill() throws IOException {
    if (!block.hasRemaining() && next < Blocks.count(contentBytes)) {
      block = blocks.seal(next++, contentBytes, salt, source);
    }
    return block.hasRemaining();
  }
}
