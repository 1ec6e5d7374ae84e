package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Connection;
import io.millrace.runtime.Peer;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SendBurstTest {

  private final List<Integer> sent = new ArrayList<>();
  private long nowNanos;
  private final SendBurst burst = new SendBurst(() -> nowNanos);

  @Test
  void responsesWaitUntilTheLoopIsThroughWithItsSockets() {
    burst.open();
    add(1);
    add(2);
    assertThat(sent).isEmpty();

    burst.close();
    assertThat(sent).containsExactly(1, 2);

    add(3);
    assertThat(sent).containsExactly(1, 2, 3);
  }

  @Test
  void aFullBurstLeaves() {
    burst.open();
    for (int i = 0; i <= SendBurst.MOST_SENDERS; i++) {
      add(i);
    }
    assertThat(sent).hasSize(SendBurst.MOST_SENDERS).isSorted();
  }

  @Test
  void aSlowRequestEndsTheWait() {
    burst.open();
    add(1);
    nowNanos += SendBurst.MOST_NANOS - 1;
    add(2);
    assertThat(sent).isEmpty();

    nowNanos++;
    add(3);
    assertThat(sent).containsExactly(1, 2, 3);
  }

  @Test
  void aSenderMayFlushAnotherConnection() {
    burst.open();
    burst.add(burst::send);
    add(1);
    burst.close();
    assertThat(sent).containsExactly(1);
  }

  /// The request and the end of the stream are both there when the loop first reads.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClientThatHasClosedItsOutputGetsItsResponse(boolean epoll) throws IOException {
    try (RealStage stage = new RealStage(epoll)) {
      CompletableFuture<Void> written = new CompletableFuture<>();
      Answering server = new Answering(() -> stage.await(written));
      var acceptor = stage.world().network().listen("127.0.0.1", 0, () -> server);
      try (Socket client = new Socket("127.0.0.1", acceptor.port())) {
        client.getOutputStream().write(0);
        client.shutdownOutput();
        written.complete(null);

        assertThat(client.getInputStream().readAllBytes()).containsExactly(1);
      }
      assertThat(stage.await(server.closed)).isNull();
      assertThat(server.flushed).isDone();
    }
  }

  private void add(int sender) {
    burst.add(() -> sent.add(sender));
  }

  /// Answers what it has read with one byte.
  private static final class Answering extends Peer {
    private final CompletableFuture<Void> flushed = new CompletableFuture<>();
    private final Runnable beforeReading;

    Answering(Runnable beforeReading) {
      this.beforeReading = beforeReading;
    }

    @Override
    public void onOpen(Connection opening) {
      super.onOpen(opening);
      beforeReading.run();
    }

    @Override
    public void onReceiveComplete() {
      if (bytes.size() > 0) {
        bytes.reset();
        Connection open = Objects.requireNonNull(connection);
        open.reserve(1).put((byte) 1);
        open.commit();
        open.flushSoon(() -> flushed.complete(null));
      }
    }
  }
}
