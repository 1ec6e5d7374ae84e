package io.millrace.benchmark.secure;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;

/// A blocking TLS connection, whose engine can be released while its socket stays open.
final class TlsChannel implements ByteChannel {
  private final SocketChannel socket;
  private final EmbeddedChannel codec;

  /// Returns when this side of the handshake is complete.
  TlsChannel(InetSocketAddress address, SSLEngine engine) throws IOException {
    socket = SocketChannel.open(address).setOption(StandardSocketOptions.TCP_NODELAY, true);
    var handler = new SslHandler(engine);
    codec = new EmbeddedChannel(handler);
    for (send(); !handler.handshakeFuture().isSuccess(); send()) {
      receive();
    }
  }

  private void send() throws IOException {
    while (codec.readOutbound() instanceof ByteBuf bytes) {
      socket.write(bytes.nioBuffer());
      bytes.release();
    }
  }

  private void receive() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(4_096);
    if (socket.read(bytes) < 0) {
      throw new EOFException("the broker closed the connection");
    }
    codec.writeInbound(Unpooled.wrappedBuffer(bytes.flip()));
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    while (codec.inboundMessages().isEmpty()) {
      receive();
    }
    var bytes = (ByteBuf) codec.inboundMessages().element();
    int length = Math.min(into.remaining(), bytes.readableBytes());
    into.put(bytes.readSlice(length).nioBuffer());
    if (!bytes.isReadable()) {
      codec.<ByteBuf>readInbound().release();
    }
    return length;
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    int length = from.remaining();
    codec.writeOutbound(Unpooled.buffer(length).writeBytes(from));
    send();
    return length;
  }

  SocketChannel releaseEngine() {
    codec.finishAndReleaseAll();
    return socket;
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    releaseEngine().close();
  }
}
