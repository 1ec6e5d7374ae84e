package io.millrace.runtime.real;

import io.millrace.runtime.Application;
import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.DirectMemoryFullException;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.runtime.real.file.ColdReads;
import io.millrace.runtime.real.tls.BoringSslHandler;
import io.millrace.runtime.real.tls.FirstBytes;
import io.millrace.runtime.real.tls.HandshakeBytes;
import io.millrace.runtime.real.tls.TlsChannels;
import io.millrace.runtime.scheduling.WorkClass;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// One socket on its loop: Netty's events in, the handler's calls out.
final class NettyConnection extends ChannelInboundHandlerAdapter implements Connection {

  private final NettyLoop loop;
  private final Channel channel;
  private final ConnectionHandler handler;
  private final ReceiveMemory received;
  private final ReceiveBuffer lent = new ReceiveBuffer(ByteBuffer.allocate(0));
  private final Output output;
  private final SendBurst burst;
  private final Runnable sender = this::sendWithBurst;
  private final Runnable receiveComplete;
  private final boolean encrypted;

  /// Null until a TLS handshake has completed.
  private @Nullable SSLSession tls;

  /// Null until BoringSSL has decrypted the first application data.
  private @Nullable BoringSslHandler boringSsl;

  /// Null once the client's handshake is over, and where there is none.
  private @Nullable HandshakeBytes handshake;

  /// What follows the flush that waits in the loop's burst; null where none waits.
  private @Nullable Runnable afterFlush;

  private InetSocketAddress remote = InetSocketAddress.createUnresolved("", 0);
  private InetSocketAddress local = remote;
  private boolean reading = true;
  private boolean opened;
  private boolean closed;

  /// The socket is closed, but the handler still takes received bytes.
  private boolean draining;

  /// The peer sends no more, but may still read.
  private boolean inputEnded;

  /// The peer has ended TLS in order, so a write that fails is no error.
  private boolean closeNotified;

  private boolean offerPosted;
  private @Nullable Throwable cause;

  /// Called in the channel's initialiser; what it sets is wrapped by Netty afterwards.
  NettyConnection(NettyLoop loop, Channel channel, ConnectionHandler handler, ColdReads coldReads) {
    this.loop = loop;
    this.channel = channel;
    this.handler = handler;
    this.receiveComplete = handler::onReceiveComplete;
    this.encrypted = TlsChannels.isEncrypted(channel);
    this.burst = loop.netty().burst();
    this.handshake = channel.pipeline().get(HandshakeBytes.class);
    this.received = new ReceiveMemory(loop.memory(), channel.parent() == null);
    this.output =
        new Output(channel, loop, coldReads, encrypted, () -> loop.execute(this::writable));
    channel.config().setRecvByteBufAllocator(encrypted ? encryptedReads() : received);
  }

  private RecvByteBufAllocator encryptedReads() {
    RecvByteBufAllocator adaptive = channel.config().getRecvByteBufAllocator();
    return () ->
        new EncryptedReads(
            (ExtendedHandle) adaptive.newHandle(),
            received,
            loop.memory(),
            () -> boringSsl != null && boringSsl.isDirect());
  }

  // What Netty tells.

  @Override
  public void channelActive(ChannelHandlerContext context) {
    opened = true;
    remote = (InetSocketAddress) channel.remoteAddress();
    local = (InetSocketAddress) channel.localAddress();
    guarded(() -> handler.onOpen(this));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (encrypted && !reading) {
      channel.config().setAutoRead(false); // Decrypted bytes would make the buffer grow.
    }
    try {
      if (encrypted && !closed) {
        received.add(bytes);
        maybeUseDirectTls();
      } // Else [#received] holds them already.
    } catch (DirectMemoryFullException full) {
      fail(full);
    } finally {
      bytes.release();
    }
    if (received.readableBytes() > SendBurst.SMALL_BYTES) {
      burst.send();
    }
    offer();
    if (encrypted && !reading && received.isRationed()) {
      channel.config().setAutoRead(false);
    }
  }

  private void maybeUseDirectTls() {
    if (boringSsl == null && channel.pipeline().first() instanceof BoringSslHandler established) {
      boringSsl = established;
      established.decryptInto(received::room);
      output.encryptWith(established);
    }
  }

  private void offer() {
    if (!reading || closed) {
      return;
    }
    received.show(lent);
    try {
      int frameBytes = handler.onReceive(lent);
      received.handled(lent.readIndex(), frameBytes);
    } catch (Throwable fault) {
      received.handled(lent.readIndex(), 0);
      fault(fault);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    received.endRead();
    updateReadInterest();
    if (!closed) {
      guarded(receiveComplete);
    }
    loop.netty().wakeUps().runIfOverdue();
    if (afterFlush != null && hasReadItsEnd()) {
      burst.send(); // Netty closes the channel next, but the client may still read.
    }
  }

  @SuppressWarnings("deprecation") // Netty's own channels ask this handle, and there is no other.
  private boolean hasReadItsEnd() {
    return channel.unsafe().recvBufAllocHandle().lastBytesRead() < 0;
  }

  private void writable() {
    if (!closed) {
      guarded(handler::onWritable);
      maybeCloseAfterInput();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
    Throwable why = error instanceof DecoderException ? error.getCause() : error;
    if (why instanceof NotSslRecordException) {
      fail(FirstBytes.describe(channel));
    } else if (why instanceof IOException && !(why instanceof SSLException) && !reading) {
      // After a reset, the received bytes are still valid.
      noteCause(why);
      channel.close();
    } else if (why instanceof IOException) {
      fail(why);
    } else {
      fault(error);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      guarded(this::onInputEnd);
    }
    if (event instanceof SslHandshakeCompletionEvent over && over.isSuccess()) {
      tls = channel.pipeline().get(SslHandler.class).engine().getSession();
    }
    if (event instanceof SslHandshakeCompletionEvent && handshake != null) {
      if (channel.pipeline().context(handshake) != null) {
        channel.pipeline().remove(handshake);
      }
      handshake = null;
    }
    if (event instanceof SslHandshakeCompletionEvent over
        && over.cause() instanceof SslHandshakeTimeoutException late
        && !FirstBytes.areDue(channel)) {
      fail(late);
    }
  }

  private void onInputEnd() {
    // After a close_notify, the TLS engine encrypts nothing more.
    closeNotified =
        channel.pipeline().get(SslHandler.class) instanceof SslHandler ssl
            && ssl.engine().isInboundDone();
    inputEnded = !closed && !closeNotified && handler.keepsOpenAfterInput();
    if (inputEnded) {
      maybeCloseAfterInput();
    } else {
      channel.close();
    }
  }

  private void maybeCloseAfterInput() {
    if (inputEnded
        && reading
        && !offerPosted
        && output.queuedBytes() == 0
        && !handler.hasPendingOutput()) {
      close();
    }
  }

  /// In a later step, because the handler is running.
  private void recheckAfterInput() {
    if (inputEnded) {
      loop.execute(this::maybeCloseAfterInput);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    output.close();
    draining =
        !closed
            && received.readableBytes() > 0
            && (!reading || offerPosted)
            && handler.beginDraining();
    if (!draining) {
      finish();
    }
  }

  private void finish() {
    closed = true;
    received.release();
    Throwable why = cause != null || closeNotified ? cause : output.failure();
    if (opened) {
      try {
        handler.onClose(why instanceof ClosedChannelException ? null : why);
      } catch (Throwable fault) {
        loop.fault(fault);
      }
    }
  }

  private void guarded(Runnable call) {
    try {
      call.run();
    } catch (Throwable fault) {
      fault(fault);
    }
  }

  /// A handler that throws is a programmer error; its connection is of no use any more.
  private void fault(Throwable fault) {
    if (!(fault instanceof DirectMemoryFullException)) {
      loop.fault(fault);
    }
    fail(fault);
  }

  private void fail(Throwable why) {
    noteCause(why);
    close();
  }

  private void noteCause(Throwable why) {
    // That a channel is closed is no reason: whoever closed it had one.
    if (cause == null && !closed && !(why instanceof ClosedChannelException)) {
      cause = why;
    }
  }

  // What the owner asks.

  @Override
  public EventLoop loop() {
    return loop;
  }

  @Override
  public InetSocketAddress remote() {
    return remote;
  }

  @Override
  public InetSocketAddress local() {
    return local;
  }

  @Override
  public @Nullable SSLSession tls() {
    return tls;
  }

  @Override
  public ByteBuffer reserve(int bytes) {
    return output.reserve(bytes);
  }

  @Override
  public long maxDirectBytes() {
    return loop.memory().sendWindow().bytes();
  }

  @Override
  public ByteBuffer reserveOnHeap(int bytes) {
    return output.reserveOnHeap(bytes);
  }

  @Override
  public void commit() {
    output.commit();
  }

  @Override
  public void write(DiskFile file, long position, int length, boolean recent) {
    output.write(file, position, length, recent);
  }

  @Override
  public void flush() {
    burst.send();
    output.flush();
    recheckAfterInput();
  }

  @Override
  public void flushSoon(Runnable after) {
    if (afterFlush == null && output.queuedBytes() <= SendBurst.SMALL_BYTES) {
      afterFlush = after;
      burst.add(sender);
    } else {
      flush();
      after.run();
    }
  }

  private void sendWithBurst() {
    Runnable after = Invariant.present(afterFlush, "a flush that waits");
    afterFlush = null;
    try {
      output.flush();
      after.run();
      recheckAfterInput();
    } catch (Throwable fault) {
      fault(fault);
    }
  }

  @Override
  public long queuedBytes() {
    return output.queuedBytes();
  }

  @Override
  public long heldBytes() {
    long unfinished = handshake == null ? 0 : handshake.heldBytes();
    return unfinished + output.heldBytes() + received.heldBytes();
  }

  @Override
  public void setReading(boolean wanted) {
    if (reading == wanted || closed) {
      return;
    }
    reading = wanted;
    received.setPaused(!wanted);
    if (wanted && (draining || inputEnded || received.readableBytes() > 0)) {
      offerPosted = true;
      loop.execute(this::offerAgain);
    } else {
      updateReadInterest();
    }
  }

  @Override
  public void resumeNow() {
    reading = true;
    received.setPaused(false);
    offerAgain();
  }

  /// A paused socket stays in the poll set while its buffer has room, so most pauses cost no system
  /// call.
  private void updateReadInterest() {
    if (!draining
        && !inputEnded
        && !closed
        && channel.config().isAutoRead() != reading
        && (reading || !received.hasRoom())) {
      channel.config().setAutoRead(reading);
    }
  }

  @Override
  public void scheduleBacklogAs(WorkClass workClass, Application application) {
    output.backlog().scheduleAs(workClass, application);
  }

  private void offerAgain() {
    offerPosted = false;
    if (reading && !closed && received.readableBytes() > 0) {
      offer();
      received.endRead();
      guarded(receiveComplete);
    }
    updateReadInterest();
    if (draining && reading && !offerPosted) {
      close();
    }
    maybeCloseAfterInput();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      if (boringSsl != null) {
        boringSsl.detach(); // Netty may read on while it sends close_notify.
      }
      if (draining) {
        loop.execute(this::finish);
      } else {
        output.close();
        channel.close();
      }
    }
  }
}
