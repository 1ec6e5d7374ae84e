package io.millrace.network.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The way of one answer to the browser: whole, or piece by piece at the pace of the browser. Any
/// thread, one at a time.
public final class Flow {

  private enum Stage {
    DUE,
    LINES,
    FILE,
    SENT
  }

  private static final int PIECE_BYTES = 32 << 10;

  private final Channel channel;
  private final boolean keepAlive;
  private final boolean chunked;
  private final Runnable onAnswered;
  private final Limits limits;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private volatile Runnable onGone = () -> {};
  private volatile Stage stage = Stage.DUE;
  private volatile boolean closed;
  private volatile @Nullable Future<?> late;

  /// @param onAnswered the connection can take the next request; on its loop
  /// @param chunked false for HTTP/1.0, where closing the connection ends a streamed body
  Flow(Channel channel, boolean keepAlive, boolean chunked, Runnable onAnswered, Limits limits) {
    this.channel = channel;
    this.keepAlive = keepAlive;
    this.chunked = chunked;
    this.onAnswered = onAnswered;
    this.limits = limits;
  }

  /// Whether anything was sent.
  public boolean hasBegun() {
    return stage != Stage.DUE;
  }

  /// Interrupts who answers: when the browser is gone, or nothing was sent for too long.
  public void interruptInTime(Thread thread) {
    onGone = thread::interrupt;
    late =
        channel
            .eventLoop()
            .schedule(
                () -> {
                  if (!hasBegun()) {
                    thread.interrupt();
                  }
                },
                limits.callMs(),
                TimeUnit.MILLISECONDS);
  }

  public boolean isOpen() {
    return !closed && channel.isActive();
  }

  public void send(Answer answer) {
    begin(Stage.SENT);
    end(Exchange.response(answer, keepAlive));
  }

  private void begin(Stage next) {
    stage = next;
    Future<?> timer = late;
    if (timer != null) {
      timer.cancel(false);
    }
  }

  /// The connection takes the next request before the browser has the end of this answer: it may
  /// send one at once.
  private void end(Object last) {
    onGone = () -> {};
    channel
        .eventLoop()
        .execute(() -> {
          if (keepAlive) {
            onAnswered.run();
            channel.writeAndFlush(last);
          } else {
            channel.writeAndFlush(last).addListener(ChannelFutureListener.CLOSE);
          }
        });
  }

  /// Begins an answer of unknown length.
  public void begin(boolean lines, String type, Map<CharSequence, String> headers) {
    begin(lines ? Stage.LINES : Stage.FILE);
    HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    SafeHeaders.set(response.headers(), type);
    headers.forEach((name, value) -> response.headers().set(name, value));
    HttpUtil.setTransferEncodingChunked(response, chunked);
    if (!keepAlive) {
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }
    channel.writeAndFlush(response);
  }

  /// Sends a piece. Waits while the browser takes nothing.
  ///
  /// @throws IOException where the browser is gone, or has taken nothing for too long
  public void piece(byte[] bytes) throws IOException {
    awaitRoom();
    if (bytes.length > 0) {
      channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)));
    }
  }

  /// The body of a response that has begun, as a buffered stream. Writes block like [#piece].
  public OutputStream body() {
    return new BufferedOutputStream(
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            piece(new byte[] {(byte) value});
          }

          @Override
          public void write(byte[] bytes, int from, int length) throws IOException {
            piece(Arrays.copyOfRange(bytes, from, from + length));
          }
        },
        PIECE_BYTES);
  }

  /// Closes the connection unless the returned timer is cancelled in time.
  public Future<?> abortAfter(long timeoutMs) {
    return channel.eventLoop().schedule(this::abort, timeoutMs, TimeUnit.MILLISECONDS);
  }

  private void awaitRoom() throws IOException {
    lock.lock();
    try {
      long nanos = TimeUnit.MILLISECONDS.toNanos(limits.stallMs());
      while (isOpen() && !channel.isWritable() && nanos > 0) {
        nanos = changed.awaitNanos(nanos);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the client to read");
    } finally {
      lock.unlock();
    }
    if (!isOpen()) {
      throw new IOException("the client has disconnected");
    }
    if (!channel.isWritable()) {
      channel.close();
      throw new IOException("the client has stopped reading");
    }
  }

  /// Ends an answer that grows; does nothing where it was sent whole.
  public void finish() {
    if (stage == Stage.LINES || stage == Stage.FILE) {
      stage = Stage.SENT;
      end(LastHttpContent.EMPTY_LAST_CONTENT);
    }
  }

  /// Whether a last line can still tell of a failure.
  public boolean takesLines() {
    return stage == Stage.LINES && isOpen();
  }

  /// Breaks off, so that the browser does not take what it has for the whole.
  public void abort() {
    onGone = () -> {};
    channel.close();
  }

  /// On the channel's loop.
  void onWritable() {
    signal();
  }

  /// On the channel's loop.
  void onClosed() {
    closed = true;
    signal();
    onGone.run();
  }

  private void signal() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
