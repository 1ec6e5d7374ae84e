package io.millrace.runtime.real.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// What a client sends until its TLS handshake is over: counted, since Netty keeps records that are
/// not complete, and BoringSSL messages that are not, and handed on when it is this client's turn.
/// Stands in the channel's pipeline until then.
public final class HandshakeBytes extends ChannelInboundHandlerAdapter {

  /// Memory for what comes in pieces grows by doubling.
  private static final int ROOM = 2;

  private final HandshakeTurns turns;
  private final ArrayDeque<ByteBuf> held = new ArrayDeque<>();
  private @Nullable ChannelHandlerContext context;
  private long received;
  private boolean begun;

  HandshakeBytes(HandshakeTurns turns) {
    this.turns = turns;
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
    if (!held.isEmpty() || !turns.mayStep(this)) {
      held.add(bytes);
    } else {
      step(from, message);
    }
  }

  /// What has come is handed on. On the loop.
  void takeTurn() {
    ChannelHandlerContext to = context;
    if (to != null) {
      step(to, all());
      to.fireChannelReadComplete();
    }
  }

  /// Whether it has had a turn.
  boolean hasBegun() {
    return begun;
  }

  private void step(ChannelHandlerContext to, Object message) {
    begun = true;
    turns.step(to, message);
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

  /// The client has left. What it has sent last may say why.
  @Override
  public void channelInactive(ChannelHandlerContext from) {
    turns.leave(this);
    handOn(from);
    from.fireChannelInactive();
  }

  /// The handshake is over.
  @Override
  public void handlerRemoved(ChannelHandlerContext from) {
    turns.leave(this);
    handOn(from);
  }
}
