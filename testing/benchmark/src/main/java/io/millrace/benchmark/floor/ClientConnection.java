package io.millrace.benchmark.floor;

import io.millrace.toolkit.load.wire.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.jspecify.annotations.Nullable;

/// Responds to a client's requests in order: to changes when all followers have them, and to
/// fetches when there are records or the wait has expired.
final class ClientConnection extends SimpleChannelInboundHandler<ByteBuf> {
  private final Channel channel;
  private final NodeState state;
  private final Followers followers;
  private final Transactions transactions;
  private final Turn turn;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final FetchSession session = new FetchSession(this::wake);

  /// Whether the [Turn] will call [#respond].
  boolean isAwake;

  /// A Produce that waits for its coordinator, and the requests behind it.
  private final ArrayDeque<ByteBuf> paused = new ArrayDeque<>();

  /// A request without its response.
  private final class Pending implements Runnable {
    /// Null for a fetch.
    private final @Nullable ByteBuf response;

    private boolean isReady;

    Pending(@Nullable ByteBuf response) {
      this.response = response;
      pending.add(this);
    }

    /// The request is done.
    @Override
    public void run() {
      isReady = true;
      wake();
    }
  }

  ClientConnection(
      Channel channel, NodeState state, Followers followers, Transactions transactions) {
    this.channel = channel;
    this.state = state;
    this.followers = followers;
    this.transactions = transactions;
    this.turn = followers.turn();
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    turn.add(this);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    turn.remove(this);
    session.clear();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
    if (!paused.isEmpty() || !tryHandle(frame)) {
      paused.add(frame.retain());
    }
  }

  private void resume() {
    try {
      while (paused.peek() instanceof ByteBuf frame && tryHandle(frame)) {
        paused.remove().release();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns false if [#resume] must repeat the call.
  private boolean tryHandle(ByteBuf frame) throws IOException {
    switch (Request.api(frame)) {
      case FETCH -> {
        // A consumer closes its session while its last fetch still waits.
        if (session.endWait()) {
          respond();
        }
        session.update(frame, state);
        new Pending(null).run();
      }
      case PRODUCE -> {
        if (Appends.join(frame, state) instanceof Appends.Joining joining) {
          transactions.add(
              joining.producerId(),
              joining.partitions(),
              () -> channel.eventLoop().execute(this::resume));
          return false;
        }
        List<Replica> appended = new ArrayList<>(1);
        followers.replicate(frame, appended, new Pending(Appends.asLeader(frame, state, appended)));
      }
      case ADD_PARTITIONS_TO_TXN ->
          transactions.onAdd(
              Request.body(frame, new Wire()), new Pending(new Response(0, 0).end()));
      default -> handle(frame, Request.decode(frame));
    }
    return true;
  }

  private void handle(ByteBuf frame, Request request) throws IOException {
    var next = new Pending(request.encode(state.apply(request.body())));
    switch (request.body()) {
      case CreateTopicsRequestData _, DeleteTopicsRequestData _ ->
          followers.replicate(frame, List.of(), next);
      case TxnOffsetCommitRequestData commit -> transactions.commitOffsets(commit, next);
      case EndTxnRequestData end -> transactions.end(end, next);
      default -> next.run();
    }
  }

  private void wake() {
    turn.wake(this);
  }

  void expireFetch(long nowNanos) {
    if (session.expire(nowNanos)) {
      wake();
    }
  }

  /// Sends the responses that are ready, with one write.
  void respond() {
    boolean hasWritten = false;
    while (pending.peek() instanceof Pending next
        && (next.response == null ? session.canRespond() : next.isReady)) {
      pending.remove();
      if (next.response == null) {
        session.respond(channel);
      } else {
        channel.write(next.response, channel.voidPromise());
      }
      hasWritten = true;
    }
    if (hasWritten) {
      channel.flush();
    }
  }
}
