package io.millrace.runtime.real.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.security.Security;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;

/// Encrypts an outgoing connection with the JDK's engine, and requests new TLS 1.3 keys halfway to
/// the JDK's limit. At the limit itself the JDK repeats its request with each record that it reads,
/// and a BoringSSL server closes the connection after 32 requests in a row. Confined to its loop.
final class KeyUpdatingHandler extends SslHandler {
  private static final Pattern LIMIT = Pattern.compile("(?i)KeyUpdate +(2\\^)?(\\d{1,18})");

  private final long updateBytes;
  private long receivedBytes;

  KeyUpdatingHandler(SSLEngine engine) {
    super(engine);
    updateBytes = limitBytes(Objects.toString(Security.getProperty("jdk.tls.keyLimits"), "")) / 2;
  }

  /// The lowest limit of any cipher.
  private static long limitBytes(String keyLimits) {
    return LIMIT
        .matcher(keyLimits)
        .results()
        .mapToLong(limit -> {
          long number = Long.parseLong(limit.group(2));
          return limit.group(1) == null ? number : (long) Math.pow(2, (double) number);
        })
        .min()
        .orElse(Long.MAX_VALUE);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    receivedBytes += ((ByteBuf) message).readableBytes();
    super.channelRead(context, message);
    if (receivedBytes >= updateBytes && handshakeFuture().isSuccess()) {
      receivedBytes = 0;
      SSLEngine engine = engine();
      if (engine.getSession().getProtocol().equals(BoringSsl.PROTOCOL)
          && !engine.isOutboundDone()
          && !engine.isInboundDone()) {
        engine.beginHandshake(); // In TLS 1.3 this queues one KeyUpdate message.
        flush(context);
      }
    }
  }
}
