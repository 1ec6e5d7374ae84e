package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Peer;
import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a connection holds in direct memory while its peer does not read.
class OutputMemoryTest {

  private static final int LARGE = 9 << 20;
  private static final int SMALL = 20;
  private static final int MANY = 2_000;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @EnabledOnOs(OS.LINUX)
  void encryptedRecordsWaitInTheirFileWhileMemoryIsShort(boolean mayBorrow) throws IOException {
    LibC.link();
    try (TlsStage stage = new TlsStage(true)) {
      byte[] content = new byte[LARGE];
      new Random(2).nextBytes(content);
      DiskFile file = stage.world().disk().open(stage.directory().resolve("segment"));
      file.write(ByteBuffer.wrap(content), 0);
      Peer reader = new Peer();
      Peer writer = new Peer();
      var loop = (NettyLoop) stage.world().loops().getFirst();
      var acceptor = stage.world().network().listen("127.0.0.1", 0, () -> reader);
      stage.world().network().connect(loop, "127.0.0.1", acceptor.port(), 10_000, writer);
      SendWindow window = loop.memory().sendWindow();
      long othersBytes = 1L << 40;

      stage.await(
          writer.run(c -> {
            window.add(othersBytes);
            IntStream.range(mayBorrow ? 1 : 0, SendWindow.MAX_LOANS).forEach(_ -> window.borrow());
            c.write(file, 0, LARGE, true);
            long piece = window.usedBytes() - othersBytes;
            assertThat(piece > SendWindow.MIN_BYTES).isEqualTo(mayBorrow);
            assertThat(piece).isBetween((long) SendWindow.MIN_BYTES, 128L * 1024);
            c.flush();
          }));

      assertThat(Arrays.equals(stage.await(reader.received(LARGE)), content)).isTrue();
      stage.await(writer.run(_ -> assertThat(window.usedBytes()).isEqualTo(othersBytes)));
      stage.await(writer.run(_ -> assertThat(window.hasLoanLeft()).isEqualTo(mayBorrow)));
      assertThat(stage.faults()).isEmpty();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theKernelQueuesLittleForAStalledReader() throws IOException {
    try (RealStage stage = new RealStage(true)) {
      Peer writer = new Peer();
      var acceptor = stage.world().network().listen("127.0.0.1", 0, () -> writer);
      try (var reader = new Socket()) {
        reader.setReceiveBufferSize(64 * 1024);
        reader.connect(new InetSocketAddress("127.0.0.1", acceptor.port()));

        stage.await(
            writer.run(c -> {
              c.reserve(LARGE).position(LARGE);
              c.commit();
              c.flush();
              assertThat(LARGE - c.queuedBytes()).isBetween(1L, 2L * Transport.MAX_UNSENT_BYTES);
            }));
      }
    }
  }

  @Test
  void littleForALargeAnswerAndForManySmallOnes() throws IOException {
    try (RealStage stage = new RealStage(true)) {
      Peer reader = new Peer();
      Peer writer = new Peer();
      var acceptor = stage.world().network().listen("127.0.0.1", 0, () -> reader);
      stage
          .world()
          .network()
          .connect(stage.world().loops().getFirst(), "127.0.0.1", acceptor.port(), 10_000, writer);
      stage.await(reader.opened);
      stage.await(writer.opened);
      stage.await(reader.run(c -> c.setReading(false)));
      byte[] content = new byte[LARGE + MANY * SMALL];
      new Random(1).nextBytes(content);
      CompletableFuture<byte[]> arrived = reader.received(content.length);

      stage.await(
          writer.run(c -> {
            c.reserve(LARGE).put(content, 0, LARGE);
            c.commit();
            c.flush();
            for (int at = LARGE; at < content.length; at += SMALL) {
              ByteBuffer room = c.reserve(SMALL);
              room.put(content, at, SMALL);
              c.commit();
              c.flush();
            }
            assertThat(c.queuedBytes()).isGreaterThan(MANY * SMALL);
            assertThat(c.heldBytes()).isLessThan(512 * 1024);
          }));

      stage.await(reader.run(c -> c.setReading(true)));
      assertThat(Arrays.equals(stage.await(arrived), content)).isTrue();
      stage.await(writer.run(c -> assertThat(c.queuedBytes()).isZero()));
      stage.await(writer.run(c -> assertThat(c.heldBytes()).isZero()));
      assertThat(stage.faults()).isEmpty();
    }
  }
}
