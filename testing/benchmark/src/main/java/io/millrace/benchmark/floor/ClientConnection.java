package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Responds to a client's requests in order: to changes when all followers have them, and to
/// fetches when there are records or the wait has expired.
final class ClientConnection extends SimpleChannelInboundHandler<ByteBuf> {
  private final Channel channel;
  private final NodeState state;
  private final List<FollowerConnection> followers;
  private final Turn turn;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final FetchSession session = new FetchSession(this::wake);

  /// Whether the [Turn] will call [#respond].
  boolean isAwake;

  /// A request without its response.
  private final class Pending implements Runnable {
    /// Null for a fetch.
    private final @Nullable ByteBuf response;

    private final List<Replica> appended;
    private int missingAcknowledgements;

    Pending(@Nullable ByteBuf response, List<Replica> appended) {
      this.response = response;
      this.appended = appended;
    }

    /// This node or a follower has applied it.
    @Override
    public void run() {
      if (--missingAcknowledgements == 0) {
        appended.forEach(Replica::commitNextBatch);
        wake();
      }
    }
  }

  ClientConnection(
      Channel channel, NodeState state, List<FollowerConnection> followers, Turn turn) {
    this.channel = channel;
    this.state = state;
    this.followers = followers;
    this.turn = turn;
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
    ApiKeys api = Request.api(frame);
    if (api == ApiKeys.FETCH) {
      // A consumer closes its session while its last fetch still waits.
      if (session.endWait()) {
        respond();
      }
      session.update(frame, state);
      pending.add(new Pending(null, List.of()));
      wake();
    } else if (api == ApiKeys.PRODUCE) {
      List<Replica> appended = new ArrayList<>(1);
      replicate(frame, new Pending(Appends.asLeader(frame, state, appended), appended));
    } else {
      Request request = Request.decode(frame);
      var next = new Pending(request.encode(state.apply(request.body())), List.of());
      if (api == ApiKeys.CREATE_TOPICS || api == ApiKeys.DELETE_TOPICS) {
        replicate(frame, next);
      } else {
        pending.add(next);
        wake();
      }
    }
  }

  private void replicate(ByteBuf frame, Pending request) {
    pending.add(request);
    request.missingAcknowledgements = followers.size() + 1;
    request.run();
    for (FollowerConnection follower : followers) {
      follower.forward(frame, request);
    }
    turn.requestFlush();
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
        && (next.response == null ? session.canRespond() : next.missingAcknowledgements == 0)) {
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
