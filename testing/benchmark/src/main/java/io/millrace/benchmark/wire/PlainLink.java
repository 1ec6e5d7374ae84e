package io.millrace.benchmark.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/// A socket as it is.
///
/// @param channel the socket
public record PlainLink(SocketChannel channel) implements Link {

  @Override
  public int read(ByteBuffer into) throws IOException {
    return channel.read(into);
  }

  @Override
  public boolean write(ByteBuffer from) throws IOException {
    if (from.hasRemaining()) {
      channel.write(from);
    }
    return !from.hasRemaining();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
