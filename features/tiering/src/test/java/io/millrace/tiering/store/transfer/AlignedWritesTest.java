package io.millrace.tiering.store.transfer;

import static io.millrace.tiering.store.transfer.AlignedWrites.BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AlignedWritesTest {

  private static final int FROM = 12_345;
  private static final int TO = 3 * BYTES + 7;

  private final byte[] content = new byte[TO];
  private final byte[] file = new byte[TO];
  private final List<Long> ends = new ArrayList<>();
  private final AlignedWrites writes = new AlignedWrites(this::write, FROM, TO);

  AlignedWritesTest() {
    new Random(1).nextBytes(content);
    Arrays.fill(content, 0, FROM, (byte) 0);
  }

  private void write(ByteBuffer bytes, long position) {
    ends.add(position + bytes.remaining());
    bytes.get(file, (int) position, bytes.remaining());
  }

  private void give(int upTo, int step) throws IOException {
    for (int at = FROM; at < upTo; at += step) {
      writes.at(ByteBuffer.wrap(content, at, Math.min(step, upTo - at)), at);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, BYTES / 2, BYTES, TO})
  void onlyTheLastWriteEndsBetweenTwoMultiples(int step) throws IOException {
    give(TO, step);

    assertThat(file).isEqualTo(content);
    assertThat(ends).containsExactly(1L * BYTES, 2L * BYTES, 3L * BYTES, (long) TO);
  }

  @Test
  void aTransferThatBrokeOffLeavesNothingInTheNextOne() throws IOException {
    give(BYTES + BYTES / 2, 1_000);
    give(TO, 1_000);

    assertThat(file).isEqualTo(content);
  }
}
