package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import org.jspecify.annotations.Nullable;

/// Splits reads into size-prefixed frames. It copies only a frame that spans reads, whereas Netty's
/// decoders also copy all of the following read.
final class FrameSplitter extends SimpleChannelInboundHandler<ByteBuf> {
  private @Nullable ByteBuf partial;

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
    while (in.isReadable()) {
      if (partial == null && in.readableBytes() >= frameBytes(in)) {
        context.fireChannelRead(in.readRetainedSlice(frameBytes(in)));
        continue;
      }
      ByteBuf frame = partial == null ? context.alloc().directBuffer(frameBytes(in)) : partial;
      frame.writeBytes(in, Math.min(in.readableBytes(), frameBytes(frame) - frame.readableBytes()));
      partial = frame.readableBytes() < frameBytes(frame) ? frame : null;
      if (partial == null) {
        context.fireChannelRead(frame);
      }
    }
  }

  /// Only the prefix counts while it is incomplete.
  private static int frameBytes(ByteBuf bytes) {
    return Integer.BYTES
        + (bytes.isReadable(Integer.BYTES) ? bytes.getInt(bytes.readerIndex()) : 0);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (partial != null) {
      partial.release();
    }
  }
}
