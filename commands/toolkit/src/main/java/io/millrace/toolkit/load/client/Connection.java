package io.millrace.toolkit.load.client;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.load.client.Leaders.Broker;
import io.millrace.toolkit.load.wire.Responses;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One client's connection to one broker. It reconnects for as long as it is needed.
///
/// ```
/// CLOSED      -> QUEUED       it is needed, and its backoff has passed
/// QUEUED      -> CONNECTING   at once during the load; before it, as [Handshakes] allows
/// CONNECTING  -> NEGOTIATING  TCP, TLS and SASL are complete; it sends ApiVersions
/// NEGOTIATING -> READY        the response has arrived
/// READY       -> RENEWING     its SASL session is about to expire; requests wait
/// RENEWING    -> READY        it has authenticated again
/// any         -> CLOSED       an I/O error or a time-out
/// ```
abstract class Connection {
  private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private enum State {
    CLOSED,
    QUEUED,
    CONNECTING,
    NEGOTIATING,
    READY,
    RENEWING
  }

  final LoadLoop loop;
  Broker broker;

  /// Whether the loop will call [#advance] in this turn.
  boolean isAwake;

  /// Until this time it is among the loop's paused connections; 0 if it is not.
  long pausedUntilNanos;

  private final Consumer<ByteBuffer> frameReceiver = this::onFrame;
  private State state = State.CLOSED;
  private @Nullable KafkaChannel channel;
  private @Nullable FramedStream stream;
  private int requests;
  private int responses;
  private long waitingSinceNanos;
  private int retries;

  Connection(LoadLoop loop, Broker broker) {
    this.loop = loop;
    this.broker = broker;
    loop.add(this);
  }

  /// Whether it should be open.
  abstract boolean isNeeded();

  abstract void onVersions(ApiVersionsResponseData versions);

  /// Appends the requests that may be sent now, each with a [#nextCorrelationId].
  abstract void writeRequests(ByteBuffer out);

  /// @param in positioned behind the correlation id
  abstract void onResponse(ByteBuffer in);

  /// No request in flight will get a response.
  abstract void onClosed();

  /// Whether a request in flight should go to another broker by now.
  abstract boolean hasMoved();

  /// Whether it can carry load without further preparation.
  boolean isReady() {
    return state == State.READY || state == State.RENEWING;
  }

  final int inFlight() {
    return requests - responses;
  }

  final int nextCorrelationId() {
    if (inFlight() == 0) {
      waitingSinceNanos = LoadLoop.nowNanos();
    }
    return requests++;
  }

  /// Connects or sends, unless it is paused.
  final void advance() {
    if (pausedUntilNanos != 0) {
      return;
    }
    if (state == State.CLOSED && isNeeded()) {
      state = State.QUEUED;
      loop.handshakes.request(this);
    } else if (state == State.READY
        && channel != null
        && stream != null
        && stream.isBetweenFrames()) {
      try {
        if (channel.maybeBeginClientReauthentication(System::nanoTime)) {
          state = State.RENEWING;
          waitingSinceNanos = LoadLoop.nowNanos();
          reauthenticate(channel);
          return;
        }
        ByteBuffer out = loop.out.clear();
        writeRequests(out);
        if (out.position() > 0) {
          stream.write(out.flip());
        }
      } catch (IOException e) {
        fail(e);
      }
    }
  }

  final void connect() {
    state = State.CONNECTING;
    waitingSinceNanos = LoadLoop.nowNanos();
    try {
      channel = loop.channels.open(broker.node, loop.selector, this);
      handshake(channel);
    } catch (IOException e) {
      fail(e);
    }
  }

  final void onSelected(SelectionKey key) {
    try {
      if (state == State.RENEWING && channel != null) {
        reauthenticate(channel);
      } else if (stream != null) {
        if (key.isWritable()) {
          stream.onWritable();
        }
        if (key.isReadable()) {
          stream.read(loop.in, frameReceiver);
        }
        loop.wake(this);
      } else if (channel != null) {
        handshake(channel);
      }
    } catch (IOException e) {
      fail(e);
    } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new CommandFailure(ExitCode.FAILED, broker + " sent a malformed response: " + e, "", e);
    }
  }

  private void handshake(KafkaChannel opening) throws IOException {
    if (!opening.finishConnect()) {
      return;
    }
    opening.prepare();
    if (opening.ready()) {
      stream = new FramedStream(Channels.transport(opening));
      state = State.NEGOTIATING;
      ByteBuffer out = loop.out.clear();
      loop.requests.other(out, (short) 0, nextCorrelationId(), new ApiVersionsRequestData());
      stream.write(out.flip());
    }
  }

  /// Kafka's authenticator reads the socket meanwhile, and keeps the responses to earlier requests.
  private void reauthenticate(KafkaChannel renewing) throws IOException {
    SelectionKey key = renewing.selectionKey();
    do {
      renewing.prepare();
    } while (!renewing.ready()
        && renewing.hasBytesBuffered()
        && (key.interestOps() & SelectionKey.OP_WRITE) == 0);
    if (renewing.ready()) {
      state = State.READY;
      key.interestOps(SelectionKey.OP_READ);
      Stream.generate(renewing::pollResponseReceivedDuringReauthentication)
          .takeWhile(Optional::isPresent)
          .forEach(response -> onFrame(response.orElseThrow().payload()));
      loop.wake(this);
    }
  }

  private void onFrame(ByteBuffer in) {
    if (inFlight() == 0 || in.getInt() != responses++) {
      throw new IllegalArgumentException("an unexpected correlation id");
    }
    loop.receivedNanos = LoadLoop.nowNanos();
    waitingSinceNanos = loop.receivedNanos;
    if (state == State.READY) {
      onResponse(in);
      return;
    }
    onVersions(Responses.other(in, (short) 0, new ApiVersionsResponseData()));
    state = State.READY;
    retries = 0;
    loop.handshakes.release(this);
  }

  /// A broker that has throttled a client expects it to wait.
  final void onThrottle(int throttleMs) {
    if (throttleMs > 0) {
      loop.tally.throttled++;
      loop.pause(this, TimeUnit.MILLISECONDS.toNanos(throttleMs));
    }
  }

  /// Looks for requests without a response, which may have gone to a frozen broker.
  final void supervise(long nowNanos) {
    long waitedNanos = nowNanos - waitingSinceNanos;
    if (state == State.CLOSED) {
      loop.wake(this);
    } else if ((state == State.CONNECTING || state == State.RENEWING || inFlight() > 0)
        && waitedNanos > OVERDUE_NANOS) {
      onOverdue();
      if (waitedNanos > TIMEOUT_NANOS || hasMoved()) {
        fail(new IOException("no response for " + waitedNanos / 1_000_000 + " ms"));
      }
    }
  }

  void onOverdue() {
    loop.requestRefresh();
  }

  /// Notes an error that a retry may overcome.
  void onProblem(Object problem) {
    loop.onProblem(broker, problem);
  }

  private void fail(IOException cause) {
    boolean wasInHandshake = state == State.CONNECTING || state == State.NEGOTIATING;
    close();
    onProblem(Objects.requireNonNullElse(cause.getMessage(), cause));
    loop.pause(this, loop.backoffs.reconnectNanos(retries++));
    if (wasInHandshake) {
      loop.handshakes.release(this);
    }
    onClosed();
  }

  /// @throws CommandFailure unless a retry may overcome the error
  final void requireRetriable(String action, Errors error) {
    if (!(error.exception() instanceof RetriableException)) {
      throw Failures.of(action + " on " + broker, error.exception());
    }
    onProblem(error);
  }

  final void close() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException _) {
      // The socket is closed in any case.
    }
    state = State.CLOSED;
    channel = null;
    stream = null;
    responses = requests;
  }
}
