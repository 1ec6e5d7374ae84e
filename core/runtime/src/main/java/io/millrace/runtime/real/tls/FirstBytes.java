package io.millrace.runtime.real.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Remembers how a client began where a TLS handshake was due, to name what came instead. Stands in
/// the channel's pipeline until the first bytes come.
public final class FirstBytes extends ChannelInboundHandlerAdapter {

  private static final AttributeKey<byte[]> HEAD = AttributeKey.valueOf("first-bytes");
  private static final int LENGTH = 4;

  /// Whether nothing has come so far. Who says nothing at all is no client that fails: health
  /// checks and other nodes hold such connections.
  public static boolean areDue(Channel channel) {
    return channel.pipeline().get(FirstBytes.class) != null;
  }

  /// Says what has come, which was no handshake.
  public static SSLException describe(Channel channel) {
    return new SSLException(
        "received "
            + what(channel.attr(HEAD).get())
            + " instead of a TLS handshake; clients need security.protocol=SSL or SASL_SSL on"
            + " this listener");
  }

  private static String what(byte @Nullable [] head) {
    if (head == null || head.length < LENGTH) {
      return "something else";
    }
    if (head[0] == 0) {
      return "a request without encryption";
    }
    String text = new String(head, StandardCharsets.ISO_8859_1);
    return text.chars().allMatch(it -> it >= ' ' && it < 0x7F)
        ? "text that begins with \"" + text + "\""
        : "something else";
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    byte[] head = new byte[Math.min(LENGTH, bytes.readableBytes())];
    bytes.getBytes(bytes.readerIndex(), head);
    context.channel().attr(HEAD).set(head);
    context.fireChannelRead(message);
    if (!context.isRemoved()) {
      context.pipeline().remove(this);
    }
  }
}
