package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.ArrayDeque;

/// The leader's end of a connection: forwards requests, and receives one byte for each.
final class FollowerConnection extends SimpleChannelInboundHandler<ByteBuf> {
  private final Channel channel;
  private final ArrayDeque<Runnable> unacknowledged = new ArrayDeque<>();

  FollowerConnection(Channel channel) {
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
    for (int i = 0; i < acknowledgements.readableBytes(); i++) {
      unacknowledged.remove().run();
    }
  }
}
