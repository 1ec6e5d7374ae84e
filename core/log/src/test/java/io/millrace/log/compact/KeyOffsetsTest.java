package io.millrace.log.compact;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class KeyOffsetsTest {

  private static ByteBuffer key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(0, number);
  }

  @Test
  void knowsTheLastOffsetOfEachKey() {
    KeyOffsets offsets = new KeyOffsets(new KeyTables(1 << 22));
    for (int i = 0; i < 30_000; i++) {
      assertThat(offsets.put(key(i % 10_000), i)).isTrue();
    }
    assertThat(offsets.count()).isEqualTo(10_000);
    for (int i = 0; i < 10_000; i++) {
      assertThat(offsets.get(key(i))).isEqualTo(20_000 + i);
    }
    assertThat(offsets.get(key(10_000))).isEqualTo(-1);
  }

  @Test
  void theNextCompactionGetsTheMemoryWithoutTheKeys() {
    KeyTables tables = new KeyTables(1 << 22);
    KeyOffsets first = new KeyOffsets(tables);
    KeyOffsets second = new KeyOffsets(tables);
    for (int i = 0; i < 10_000; i++) {
      first.put(key(i), 50_000 + i);
    }

    first.release();
    for (int i = 5_000; i < 15_000; i++) {
      second.put(key(i), i);
    }

    for (int i = 0; i < 15_000; i++) {
      assertThat(second.get(key(i))).isEqualTo(i < 5_000 ? -1 : i);
      assertThat(first.get(key(i))).isEqualTo(-1);
    }
  }

  @Test
  void takesNoMoreMemoryThanItMay() {
    KeyOffsets offsets = new KeyOffsets(new KeyTables(100_000));
    int count = 0;
    while (offsets.put(key(count), count)) {
      count++;
    }
    assertThat(count).isBetween(1_000, 100_000 / 24);
    assertThat(offsets.put(key(0), count)).as("a known key needs no room").isTrue();
    assertThat(offsets.get(key(0))).isEqualTo(count);
  }
}
