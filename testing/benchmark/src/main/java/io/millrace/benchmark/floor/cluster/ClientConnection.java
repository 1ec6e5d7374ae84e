package io.millrace.benchmark.floor.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Responds to a client's requests in order: to changes when all followers have them, and to
/// fetches when there are records or the wait has expired.
final class ClientConnection extends SimpleChannelInboundHandler<ByteBuf> {
  private static final Set<ApiKeys> REPLICATED =
      EnumSet.of(ApiKeys.PRODUCE, ApiKeys.CREATE_TOPICS, ApiKeys.DELETE_TOPICS);

  private final NodeState state;
  private final List<FollowerConnection> followers;
  private final List<ClientConnection> clients;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final FetchSession session = new FetchSession();

  private record Pending(
      Channel channel, Request request, BooleanSupplier ready, Supplier<ApiMessage> response) {}

  /// @param clients all open client connections of the node
  ClientConnection(
      NodeState state, List<FollowerConnection> followers, List<ClientConnection> clients) {
    this.state = state;
    this.followers = followers;
    this.clients = clients;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    clients.add(this);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    clients.remove(this);
    pending.clear();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
    Request request = Request.decode(frame);
    if (request.body() instanceof FetchRequestData fetch) {
      session.update(fetch, state);
      Future<?> expiry =
          context
              .executor()
              .schedule(
                  () -> context.executor().execute(this::respond),
                  fetch.maxWaitMs(),
                  TimeUnit.MILLISECONDS);
      pending.add(
          new Pending(
              context.channel(),
              request,
              () -> expiry.isDone() || session.hasRecords(),
              () -> {
                expiry.cancel(false);
                return session.read();
              }));
    } else {
      ApiMessage response = state.apply(request.body());
      BooleanSupplier ready =
          REPLICATED.contains(request.header().apiKey()) ? replicate(frame, response) : () -> true;
      pending.add(new Pending(context.channel(), request, ready, () -> response));
    }
  }

  /// Returns a test of whether all followers have acknowledged the request.
  private BooleanSupplier replicate(ByteBuf frame, ApiMessage response) {
    int[] missing = {followers.size()};
    for (FollowerConnection follower : followers) {
      follower.forward(
          frame,
          () -> {
            if (--missing[0] == 0) {
              if (response instanceof ProduceResponseData produced) {
                state.commit(produced);
              }
              clients.forEach(ClientConnection::respond);
            }
          });
    }
    return () -> missing[0] == 0;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    followers.forEach(FollowerConnection::flush);
    respond();
  }

  private void respond() {
    while (!pending.isEmpty() && pending.getFirst().ready.getAsBoolean()) {
      Pending next = pending.remove();
      next.channel.writeAndFlush(
          next.request.encode(next.response.get()), next.channel.voidPromise());
    }
  }
}
