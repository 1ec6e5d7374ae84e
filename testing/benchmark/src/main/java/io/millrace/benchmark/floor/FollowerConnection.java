package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.ArrayDeque;

/// The leader's end of a connection: forwards requests, and receives one byte for each. Behind a
/// [FrameSplitter] it is a client of the other node, and receives a response for each.
final class FollowerConnection extends SimpleChannelInboundHandler<ByteBuf> {
  private final Channel channel;
  private final boolean isClient;
  private final ArrayDeque<Runnable> unacknowledged = new ArrayDeque<>();

  FollowerConnection(Channel channel, boolean isClient) {
    this.isClient = isClient;
    this.channel = channel;
  }

  void forward(ByteBuf frame, Runnable onAcknowledged) {
    unacknowledged.add(onAcknowledged);
    channel.write(frame.retainedDuplicate(), channel.voidPromise());
  }

  void flush() {
    channel.flush();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf acknowledgements) {
    for (int left = isClient ? 1 : acknowledgements.readableBytes(); left > 0; left--) {
      unacknowledged.remove().run();
    }
  }
}
