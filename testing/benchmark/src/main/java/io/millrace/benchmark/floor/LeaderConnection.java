package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import org.apache.kafka.common.protocol.ApiKeys;

/// The follower's end of a connection: applies each forwarded request, and acknowledges it after
/// the sync.
final class LeaderConnection extends SimpleChannelInboundHandler<ByteBuf> {
  private final NodeState state;
  private int applied;

  LeaderConnection(NodeState state) {
    this.state = state;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
    if (Request.api(frame) == ApiKeys.PRODUCE) {
      Appends.apply(frame, state);
    } else {
      state.apply(Request.decode(frame).body());
    }
    applied++;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (applied > 0) {
      ByteBuf acknowledgements = context.alloc().directBuffer(applied).writeZero(applied);
      state
          .journal()
          .afterSync(() -> context.writeAndFlush(acknowledgements, context.voidPromise()));
      applied = 0;
    }
  }
}
