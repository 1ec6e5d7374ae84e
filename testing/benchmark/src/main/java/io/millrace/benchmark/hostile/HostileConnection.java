package io.millrace.benchmark.hostile;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/// A connection that does not wait for its answers, only counts them as they come.
final class HostileConnection implements AutoCloseable {
  private static final long PATIENCE_NANOS = 1_000_000_000L;

  private final SocketChannel channel;
  private final ByteBuffer in = ByteBuffer.allocate(1 << 16);
  private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
  private long toSkip;
  private int open;
  private long lastNanos = System.nanoTime();

  HostileConnection(int port) throws IOException {
    channel = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.configureBlocking(false);
  }

  /// Sends as much as the broker takes within a second.
  void send(byte[] request) throws IOException {
    ByteBuffer out = ByteBuffer.wrap(request);
    open++;
    while (out.hasRemaining() && !isStuck()) {
      if (channel.write(out) == 0) {
        Thread.yield();
      }
    }
  }

  /// Whether a request has been waiting for a second, or one is not taken.
  boolean isStuck() {
    return open > 0 && System.nanoTime() - lastNanos > PATIENCE_NANOS;
  }

  int unanswered() {
    return open;
  }

  /// Takes what has arrived.
  ///
  /// @return how many answers ended, -1 where the broker has closed the connection
  int receive() throws IOException {
    int answers = 0;
    for (int read = channel.read(in.clear()); read != 0; read = channel.read(in.clear())) {
      if (read < 0) {
        return -1;
      }
      answers += count(in.flip());
    }
    if (answers > 0 || open == 0) {
      lastNanos = System.nanoTime();
    }
    open -= answers;
    return answers;
  }

  private int count(ByteBuffer bytes) {
    int answers = 0;
    while (bytes.hasRemaining()) {
      if (toSkip > 0) {
        int skipped = (int) Math.min(toSkip, bytes.remaining());
        bytes.position(bytes.position() + skipped);
        toSkip -= skipped;
        answers += toSkip == 0 ? 1 : 0;
      } else {
        length.put(bytes.get());
        if (!length.hasRemaining()) {
          toSkip = length.getInt(0);
          length.clear();
        }
      }
    }
    return answers;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
