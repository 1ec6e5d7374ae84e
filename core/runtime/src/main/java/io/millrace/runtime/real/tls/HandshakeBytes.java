package io.millrace.runtime.real.tls;

import io.millrace.runtime.Application;
import io.millrace.runtime.scheduling.LoopScheduler;
import io.millrace.runtime.scheduling.WorkClass;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// What a client sends until its TLS handshake is over: counted, since Netty keeps records that are
/// not complete, and BoringSSL messages that are not, and handed on when it is this client's turn.
/// Stands in the channel's pipeline until then.
public final class HandshakeBytes extends ChannelInboundHandlerAdapter {

  /// Memory for what comes in pieces grows by doubling.
  private static final int ROOM = 2;

  private static final byte HANDSHAKE_RECORD = 22;

  private final LoopScheduler scheduler;
  private final Application application;
  private final LoopScheduler.Task turn = new LoopScheduler.Task(this::takeTurn);
  private final ArrayDeque<ByteBuf> held = new ArrayDeque<>();
  private @Nullable ChannelHandlerContext context;
  private long received;
  private boolean begun;

  HandshakeBytes(LoopScheduler scheduler, Application application) {
    this.scheduler = scheduler;
    this.application = application;
  }

  /// Memory that the handshake may hold.
  public long heldBytes() {
    return ROOM * received;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  @Override
  public void channelRead(ChannelHandlerContext from, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    received += bytes.readableBytes();
    held.add(bytes);
    scheduler.submit(turn, begun ? WorkClass.METADATA : WorkClass.NEW_CONNECTION, application);
  }

  private void takeTurn() {
    ChannelHandlerContext to = context;
    if (to != null) {
      begun = true;
      handOn(to);
      to.fireChannelReadComplete();
    }
  }

  /// In one piece: the handshake may be over with it, and this handler with the handshake.
  private ByteBuf all() {
    ByteBuf all = Unpooled.wrappedBuffer(held.toArray(ByteBuf[]::new));
    held.clear();
    return all;
  }

  private void handOn(ChannelHandlerContext to) {
    if (!held.isEmpty()) {
      to.fireChannelRead(all());
    }
  }

  /// The end of the input must not overtake a request that came with the end of the handshake.
  @Override
  public void userEventTriggered(ChannelHandlerContext from, Object event) {
    if (event instanceof ChannelInputShutdownEvent && begun) {
      scheduler.cancel(turn);
      takeTurn();
    }
    from.fireUserEventTriggered(event);
  }

  /// The client has left. What it has sent last may say why, but a ClientHello is not worth a
  /// signature.
  @Override
  public void channelInactive(ChannelHandlerContext from) {
    scheduler.cancel(turn);
    if (!begun
        && held.peek() instanceof ByteBuf first
        && first.getByte(first.readerIndex()) == HANDSHAKE_RECORD) {
      all().release();
    }
    handOn(from);
    from.fireChannelInactive();
  }

  /// The handshake is over.
  @Override
  public void handlerRemoved(ChannelHandlerContext from) {
    scheduler.cancel(turn);
    handOn(from);
  }
}
