package io.millrace.log.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyInputStream;
import org.xerial.snappy.SnappyOutputStream;

/// snappy-java is the measure.
class SnappyInputTest {

  private static final byte[] REFUSED = {};

  private final Random random = new Random(7);

  @Test
  void readsFramesAndBareBlocks() throws IOException {
    for (int i = 0; i < 300; i++) {
      byte[] data = data(1 + random.nextInt(i % 10 == 0 ? 400_000 : 3_000));

      assertThat(read(Snappy.compress(data))).isEqualTo(data);
      assertThat(read(framed(data))).isEqualTo(data);
    }
  }

  @Test
  void readsFramesThatWerePutTogether() throws IOException {
    byte[] one = framed(new byte[] {1, 2, 3});
    byte[] both = Arrays.copyOf(one, 2 * one.length);
    System.arraycopy(one, 0, both, one.length, one.length);

    assertThat(read(both)).containsExactly(1, 2, 3, 1, 2, 3);
  }

  @Test
  void checksTheVersionOfEveryFrameButTheFirst() throws IOException {
    byte[] one = framed(new byte[] {1, 2, 3});
    ByteBuffer.wrap(one).putInt(Long.BYTES, 0);
    byte[] both = ByteBuffer.allocate(2 * one.length).put(one).put(one).array();

    assertThat(read(one)).isEqualTo(readWithSnappyJava(one)).containsExactly(1, 2, 3);
    assertThatIOException().isThrownBy(() -> readWithSnappyJava(both));
    assertThatIOException().isThrownBy(() -> read(both));
  }

  /// Go's encoder refers further back than 64 KiB.
  @Test
  void readsCopiesFromFarBack() throws IOException {
    byte[] start = new byte[20 << 20];
    random.nextBytes(start);
    for (int offset : new int[] {1 << 17, 1 << 20, BatchLimits.SNAPPY_WINDOW}) {
      ByteBuffer block = ByteBuffer.allocate(start.length + 20);
      block.order(java.nio.ByteOrder.LITTLE_ENDIAN);
      org.apache.kafka.common.utils.internals.ByteUtils.writeUnsignedVarint(
          start.length + 64, block);
      block.put((byte) (63 << 2)).putInt(start.length - 1).put(start);
      block.put((byte) (63 << 2 | 3)).putInt(offset);

      byte[] read = read(Arrays.copyOf(block.array(), block.position()));

      int from = start.length - offset;
      assertThat(Arrays.copyOfRange(read, start.length, read.length))
          .isEqualTo(Arrays.copyOfRange(start, from, from + 64));
    }
  }

  @Test
  void brokenBlocksAreRefusedWhereSnappyRefusesThem() {
    int refused = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] block = compressed(data(1 + random.nextInt(500)));
      for (int n = 1 + random.nextInt(3); n > 0; n--) {
        block[random.nextInt(block.length)] = (byte) random.nextInt(256);
      }
      byte[] expected = expected(block);
      byte[] read = REFUSED;
      try {
        read = read(block);
      } catch (IOException e) {
        refused++;
      }
      assertThat(read).as("%s", Arrays.toString(block)).isEqualTo(expected);
    }
    assertThat(refused).isBetween(1_000, 19_000);
  }

  private static byte[] compressed(byte[] data) {
    try {
      return Snappy.compress(data);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static byte[] expected(byte[] block) {
    try {
      int length = Snappy.uncompressedLength(block);
      return length < 0 || length > 1 << 20 ? REFUSED : Snappy.uncompress(block);
    } catch (IOException e) {
      return REFUSED;
    }
  }

  private static byte[] readWithSnappyJava(byte[] compressed) throws IOException {
    try (var in = new SnappyInputStream(new ByteArrayInputStream(compressed))) {
      return in.readAllBytes();
    }
  }

  private static byte[] framed(byte[] data) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (SnappyOutputStream out = new SnappyOutputStream(bytes)) {
      out.write(data);
    }
    return bytes.toByteArray();
  }

  private byte[] read(byte[] compressed) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try (SnappyInput in = new SnappyInput(ByteBuffer.wrap(compressed))) {
      byte[] piece = new byte[1 + random.nextInt(20_000)];
      for (int n = in.read(piece); n >= 0; n = in.read(piece)) {
        all.write(piece, 0, n);
      }
    }
    return all.toByteArray();
  }

  private byte[] data(int length) {
    byte[] data = new byte[length];
    for (int at = 0; at < length; ) {
      int run = Math.min(length - at, 1 + random.nextInt(200));
      if (at > 0 && random.nextInt(3) > 0) {
        int from = random.nextInt(at);
        for (int i = 0; i < run; i++) {
          data[at + i] = data[from + i];
        }
      } else {
        for (int i = 0; i < run; i++) {
          data[at + i] = (byte) random.nextInt(256);
        }
      }
      at += run;
    }
    return data;
  }
}
