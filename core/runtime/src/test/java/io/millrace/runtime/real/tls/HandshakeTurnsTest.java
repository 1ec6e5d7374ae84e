package io.millrace.runtime.real.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Strangers that all ask for a handshake at once.
class HandshakeTurnsTest {

  private final EmbeddedChannel loop = new EmbeddedChannel();
  private long nanos;

  /// What the node works for each step.
  private long stepNanos;

  private final HandshakeTurns turns = new HandshakeTurns(loop.eventLoop(), () -> nanos);
  private final List<String> taken = new ArrayList<>();

  HandshakeTurnsTest() {
    loop.freezeTime();
  }

  private EmbeddedChannel client(String name) {
    return new EmbeddedChannel(
        new HandshakeBytes(turns),
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            nanos += stepNanos;
            taken.add(name + bytes.readableBytes());
            bytes.release();
          }
        });
  }

  private static void send(EmbeddedChannel client, int bytes) {
    client.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
  }

  /// The loop has looked at its other connections.
  private void pass() {
    loop.advanceTimeBy(1, TimeUnit.NANOSECONDS);
    loop.runScheduledPendingTasks();
  }

  @Test
  void oneIsHandedOnEachTimeTheLoopComesRound() {
    EmbeddedChannel a = client("a");
    EmbeddedChannel b = client("b");
    EmbeddedChannel c = client("c");
    send(a, 1);
    send(b, 1);
    send(b, 2);
    send(c, 1);
    send(a, 2);
    assertThat(taken).containsExactly("a1");
    pass();
    assertThat(taken).as("all of it at once").containsExactly("a1", "b3");
    c.close();
    pass();
    assertThat(taken).last().isEqualTo("a2");
    pass();
    send(b, 5);
    assertThat(taken).as("nobody waits any more").last().isEqualTo("b5");
  }

  @Test
  void handshakesUnderWayTakeTurnsWithACrowdOfNewcomers() {
    EmbeddedChannel a = client("a");
    EmbeddedChannel b = client("b");
    send(a, 1);
    send(b, 1);
    List.of("c", "d", "e").forEach(name -> send(client(name), 1));
    pass();
    send(a, 2);
    send(b, 2);
    for (int i = 0; i < 5; i++) {
      pass();
    }

    assertThat(taken).containsExactly("a1", "b1", "a2", "c1", "b2", "d1", "e1");
  }

  @Test
  void allTogetherTakeAShareOfTheLoopsTime() {
    stepNanos = HandshakeTurns.BURST_NANOS;
    EmbeddedChannel a = client("a");
    send(a, 1);
    pass();
    send(a, 2);
    send(a, 3);
    assertThat(taken).as("a burst").containsExactly("a1", "a2");
    long due = HandshakeTurns.SHARE * HandshakeTurns.BURST_NANOS;
    loop.advanceTimeBy(due - 1, TimeUnit.NANOSECONDS);
    loop.runScheduledPendingTasks();
    assertThat(taken).hasSize(2);
    pass();
    assertThat(taken).last().isEqualTo("a3");
  }

  @Test
  void whatWaitsIsHandedOnWhenTheHandshakeIsOver() {
    EmbeddedChannel a = client("a");
    EmbeddedChannel b = client("b");
    send(a, 1);
    send(b, 1);
    b.pipeline().remove(HandshakeBytes.class);
    assertThat(taken).containsExactly("a1", "b1");
  }
}
