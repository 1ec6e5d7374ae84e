package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Peer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// What a connection holds in direct memory while its peer does not read.
class OutputMemoryTest {

  private static final int LARGE = 9 << 20;
  private static final int SMALL = 20;
  private static final int MANY = 2_000;

  @Test
  void encryptedRecordsWaitInTheirFileWhileMemoryIsShort() throws IOException {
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
            c.write(file, 0, LARGE, true);
            assertThat(window.usedBytes()).isEqualTo(othersBytes + SendWindow.MIN_BYTES);
            c.flush();
          }));

      assertThat(Arrays.equals(stage.await(reader.received(LARGE)), content)).isTrue();
      stage.await(writer.run(_ -> assertThat(window.usedBytes()).isEqualTo(othersBytes)));
      assertThat(stage.faults()).isEmpty();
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
