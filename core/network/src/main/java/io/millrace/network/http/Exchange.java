package io.millrace.network.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One connection of an HTTP client:
///
/// ```
///  RESTING --head--> READING --body--> ANSWERING --answer--> RESTING
///     any of them --refusal, time, a second request before the answer--> CLOSING
/// ```
///
/// On the server's loop.
final class Exchange extends ChannelInboundHandlerAdapter {

  private enum State {
    RESTING,
    READING,
    ANSWERING,
    CLOSING
  }

  private static final long LINGER_MS = 1_000;

  private final HttpRoutes routes;
  private final Limits limits;
  private final ServerUsage usage;
  private InetAddress address = InetAddress.getLoopbackAddress();
  private State state = State.RESTING;
  private @Nullable Future<?> deadline;

  private HttpRoute.@Nullable Accepted admitted;
  private ByteArrayOutputStream body = new ByteArrayOutputStream(0);
  private boolean keepAlive = true;
  private boolean http11;
  private @Nullable Flow flow;

  Exchange(HttpRoutes routes, Limits limits, ServerUsage usage) {
    this.routes = routes;
    this.limits = limits;
    this.usage = usage;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (context.channel().remoteAddress() instanceof InetSocketAddress remote) {
      address = remote.getAddress();
    }
    if (usage.addConnection(address)) {
      closeIn(context.channel(), limits.requestMs());
    } else {
      context.close();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    rest();
    Flow waiting = flow;
    if (waiting != null) {
      waiting.onClosed();
    }
    forgetBody();
    usage.removeConnection(address);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    Flow waiting = flow;
    if (waiting != null) {
      waiting.onWritable();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    try {
      if (state == State.CLOSING) {
        return;
      }
      if (message instanceof HttpRequest request) {
        onHead(context.channel(), request);
      }
      if (message instanceof HttpContent content && state == State.READING) {
        onBody(context.channel(), content);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void onHead(Channel channel, HttpRequest request) {
    if (state != State.RESTING || !channel.isWritable()) {
      // No browser asks before it has read its answer, and nobody may queue work here.
      state = State.CLOSING;
      channel.close();
      return;
    }
    state = State.READING;
    http11 = request.protocolVersion().isKeepAliveDefault();
    keepAlive = http11 && HttpUtil.isKeepAlive(request);
    closeIn(channel, limits.requestMs());
    int broken = brokenBy(request.decoderResult());
    if (broken != 0) {
      refuse(channel, Answer.text(broken, "The HTTP request is malformed"));
      return;
    }
    HttpRoute.Decision decision;
    try {
      decision = routes.admit(Head.of(request), address);
    } catch (IllegalArgumentException _) {
      refuse(channel, Answer.text(400, "The request URL is malformed"));
      return;
    }
    switch (decision) {
      case HttpRoute.Rejected(Answer response) -> refuse(channel, response);
      case HttpRoute.Accepted accepted -> admitted = accepted;
    }
    if (state == State.READING && HttpUtil.is100ContinueExpected(request)) {
      channel.writeAndFlush(
          new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  private static int brokenBy(DecoderResult result) {
    if (result.isSuccess()) {
      return 0;
    }
    return switch (result.cause()) {
      case TooLongHttpLineException _ -> 414;
      case TooLongHttpHeaderException _ -> 431;
      case null, default -> 400;
    };
  }

  private void onBody(Channel channel, HttpContent content) {
    HttpRoute.Accepted request = admitted;
    if (request == null) {
      return;
    }
    if (!content.decoderResult().isSuccess()) {
      refuse(channel, Answer.text(400, "The request body is incomplete"));
      return;
    }
    ByteBuf bytes = content.content();
    int length = bytes.readableBytes();
    if (body.size() + length > request.maxBodyBytes() || !usage.reserveBody(length)) {
      refuse(channel, Answer.text(413, "The request body is too large"));
      return;
    }
    try {
      bytes.readBytes(body, length);
    } catch (IOException e) {
      throw new IllegalStateException("memory does not fail so", e);
    }
    if (content instanceof LastHttpContent) {
      byte[] whole = body.toByteArray();
      forgetBody();
      state = State.ANSWERING;
      rest();
      Flow next = new Flow(channel, keepAlive, http11, () -> onAnswered(channel), limits);
      flow = next;
      request.handler().handle(whole, next);
    }
  }

  private void onAnswered(Channel channel) {
    if (state == State.ANSWERING) {
      state = State.RESTING;
      flow = null;
      admitted = null;
      closeIn(channel, limits.idleMs());
    }
  }

  /// The browser closes, once it has the answer. What it sends until then is thrown away: closed at
  /// once, the connection would break, and the answer with it.
  private void refuse(Channel channel, Answer why) {
    state = State.CLOSING;
    forgetBody();
    channel.writeAndFlush(response(why, false));
    closeIn(channel, LINGER_MS);
  }

  static FullHttpResponse response(Answer answer, boolean keepAlive) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(answer.status()),
            Unpooled.wrappedBuffer(answer.body()));
    SafeHeaders.set(response.headers(), answer.type());
    answer.headers().forEach((name, value) -> response.headers().set(name, value));
    if (answer.status() != 304) {
      response.headers().set(HttpHeaderNames.CONTENT_LENGTH, answer.body().length);
    }
    if (!keepAlive) {
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }
    return response;
  }

  private void forgetBody() {
    usage.releaseBody(body.size());
    body = new ByteArrayOutputStream(0);
  }

  private void closeIn(Channel channel, long ms) {
    rest();
    deadline = channel.eventLoop().schedule(() -> channel.close(), ms, TimeUnit.MILLISECONDS);
  }

  private void rest() {
    Future<?> before = deadline;
    if (before != null) {
      before.cancel(false);
      deadline = null;
    }
  }

  /// Connections break all the time; whoever waits hears of it when the channel is closed.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
