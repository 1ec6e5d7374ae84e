package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Peer;
import io.millrace.runtime.ReceiveBuffer;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An established BoringSSL connection, against the JDK's client.
class DirectTlsTest {
  private final TlsStage stage = new TlsStage(true);
  private final Peer server =
      new Peer() {
        @Override
        public int onReceive(ReceiveBuffer in) {
          opened.join().setReading(!pauses);
          return pauses ? 0 : super.onReceive(in);
        }

        @Override
        public boolean keepsOpenAfterInput() {
          inputEnded.complete(null);
          return true;
        }

        @Override
        public boolean hasPendingOutput() {
          return owesResponse;
        }
      };
  private final CompletableFuture<Void> inputEnded = new CompletableFuture<>();
  private volatile boolean pauses;
  private volatile boolean owesResponse;
  private Socket socket;
  private SSLSocket client;
  private int fragmentBytes = Integer.MAX_VALUE;
  private boolean corrupts;

  @BeforeEach
  void connect() throws IOException {
    int port = stage.world().network().listen("127.0.0.1", 0, () -> server).port();
    socket =
        new Socket("127.0.0.1", port) {
          @Override
          public OutputStream getOutputStream() throws IOException {
            return new Wire(super.getOutputStream());
          }
        };
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(60_000);
    client =
        (SSLSocket)
            TlsStage.context().getSocketFactory().createSocket(socket, "localhost", port, false);
    for (int bytes = 1; bytes <= 2; bytes++) {
      client.getOutputStream().write(0);
      stage.await(server.received(bytes));
    }
  }

  private final class Wire extends FilterOutputStream {
    Wire(OutputStream out) {
      super(out);
    }

    @Override
    public void write(byte[] record, int from, int length) throws IOException {
      if (corrupts) {
        record[from + length - 1] ^= 1;
      }
      for (int at = 0; at < length; at += fragmentBytes) {
        out.write(record, from + at, Math.min(fragmentBytes, length - at));
        stage.await(server.run(_ -> {}));
      }
    }
  }

  @AfterEach
  void close() throws IOException {
    socket.close();
    stage.close();
    assertThat(stage.faults()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 5_000})
  void decryptsRecordsThatArriveInFragments(int bytes) throws IOException {
    fragmentBytes = bytes;
    byte[] request = random(20 * bytes);
    client.getOutputStream().write(request);
    assertReceived(request);
  }

  @ParameterizedTest
  @ValueSource(ints = {3_000, 60_000})
  void keepsResponsesInOrderWhenTheSocketFills(int bytes) throws IOException {
    for (int round = 0; round < 2; round++) {
      var sent = new ByteArrayOutputStream();
      stage.await(
          server.run(connection -> {
            for (int i = 0; connection.queuedBytes() < 3L * bytes; i++) {
              byte[] response = random(bytes + i % 100);
              sent.writeBytes(response);
              connection.reserve(response.length).put(response);
              connection.commit();
              connection.flush();
            }
          }));
      assertThat(
              Arrays.mismatch(client.getInputStream().readNBytes(sent.size()), sent.toByteArray()))
          .isNegative();
      stage.await(server.run(connection -> assertThat(connection.queuedBytes()).isZero()));
    }
  }

  @Test
  @Timeout(60)
  void aPausedConnectionLeavesItsBacklogInTheKernel() throws IOException {
    pauses = true;
    byte[] request = random(40_000);
    client.getOutputStream().write(request, 0, 1_000);
    awaitHeldBytes(1_000);
    // The first read during the pause takes the socket out of the poll set.
    client.getOutputStream().write(request, 1_000, 5_000);
    long held = awaitHeldBytes(6_000);
    for (int from = 6_000; from < request.length; from += 2_000) {
      client.getOutputStream().write(request, from, 2_000);
    }
    assertThat(awaitHeldBytes(0)).isEqualTo(held);

    pauses = false;
    server.run(connection -> connection.setReading(true));
    assertReceived(request);
  }

  @Test
  void continuesAfterAKeyUpdate() throws IOException {
    client.startHandshake();
    client.getOutputStream().write(random(100));
    assertReceived(random(100));
    server.send(random(200));
    assertThat(client.getInputStream().readNBytes(200)).isEqualTo(random(200));
  }

  @Test
  void respondsAndThenClosesAfterTheClientHasShutDownItsSocketsOutput() throws IOException {
    owesResponse = true;
    socket.shutdownOutput();
    stage.await(inputEnded);
    stage.await(server.run(_ -> {}));

    server.send(random(200));
    assertThat(client.getInputStream().readNBytes(200)).isEqualTo(random(200));
    owesResponse = false;
    server.run(connection -> connection.flush());

    assertThat(stage.await(server.closed)).isNull();
  }

  @Test
  void deliversTheBytesBeforeCloseNotify() throws IOException {
    owesResponse = true;
    client.getOutputStream().write(random(100));
    client.shutdownOutput();
    assertThat(client.getInputStream().read()).isNegative();
    socket.close();
    assertThat(stage.await(server.closed)).isNull();
    assertReceived(random(100));
  }

  @Test
  void aResponseAfterCloseNotifyIsNoFailure() throws IOException {
    client.shutdownOutput();
    assertThat(client.getInputStream().read()).isNegative();
    server.send(random(200));
    stage.await(server.run(_ -> {}));
    socket.close();
    assertThat(stage.await(server.closed)).isNull();
  }

  @Test
  void aCorruptRecordClosesTheConnection() throws IOException {
    corrupts = true;
    client.getOutputStream().write(random(100));
    assertThat(stage.await(server.closed)).isInstanceOf(SSLException.class);
    assertReceived(new byte[0]);
  }

  private long awaitHeldBytes(int least) {
    var held = new AtomicLong();
    do {
      stage.await(server.run(connection -> held.set(connection.heldBytes())));
    } while (held.get() < least);
    return held.get();
  }

  private void assertReceived(byte[] expected) {
    byte[] all = stage.await(server.received(2 + expected.length));
    assertThat(Arrays.copyOfRange(all, 2, all.length)).isEqualTo(expected);
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }
}
