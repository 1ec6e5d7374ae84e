package io.millrace.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.budget.ProducerBudget;
import io.millrace.log.format.BatchHeader;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerRowsTest {

  @Test
  void rowsEqualUnpackedStatesAfterAnyBatchesMarkersAndRemovals() {
    Random random = new Random(1);
    ProducerRows rows = new ProducerRows();
    Map<Long, ProducerState> expected = new LinkedHashMap<>();
    for (int step = 1; step <= 20_000; step++) {
      long id = random.nextInt(200) * (Long.MAX_VALUE / 200);
      long change = random.nextLong();
      ProducerState state = rows.getOrEmpty(id, (short) 0);
      change(state, new Random(change));
      rows.put(state);
      change(
          expected.computeIfAbsent(id, _ -> new ProducerState(id, (short) 0, -1, -1)),
          new Random(change));
      if (step % 2_500 == 0) {
        rows.removeIf(producer -> producer.lastTimestampMs % 3 == 0);
        expected.values().removeIf(producer -> producer.lastTimestampMs % 3 == 0);
        List<List<Object>> all = new ArrayList<>();
        rows.frozen().forEach(producer -> all.add(fields(producer)));
        assertThat(all).isEqualTo(expected.values().stream().map(it -> fields(it)).toList());
      }
      long asked = random.nextInt(200) * (Long.MAX_VALUE / 200);
      assertThat(fields(rows.get(asked))).isEqualTo(fields(expected.get(asked)));
    }
  }

  /// Mostly the next batch; sometimes a value that does not fit a row.
  private static void change(ProducerState state, Random random) {
    if (random.nextInt(20) == 0) {
      state.toEpoch((short) random.nextInt());
      state.coordinatorEpoch = random.nextInt(-1, 2);
      state.lastMarkerOffset = random.nextInt(-1, 2);
      state.currentTxnFirstOffset = random.nextInt(-1, 2);
      state.lastTimestampMs = random.nextLong();
      return;
    }
    int delta = random.nextInt(random.nextInt(20) == 0 ? 1 << 17 : 100);
    int lastSequence =
        random.nextInt(30) == 0
            ? Integer.MAX_VALUE - random.nextInt(100)
            : BatchHeader.addToSequence(Math.max(0, state.lastSequence()), delta + 1);
    state.addBatch(
        state.epoch,
        lastSequence,
        state.lastOffset() + 1 + delta + random.nextLong(random.nextInt(20) == 0 ? 1L << 33 : 99),
        delta,
        random.nextInt(30) == 0
            ? random.nextLong()
            : state.lastTimestampMs + random.nextInt(-9, 99));
    state.idleSweeps = (byte) random.nextInt(ProducerBudget.IDLE_SWEEPS + 1);
  }

  private static List<Object> fields(@Nullable ProducerState state) {
    List<Object> all = new ArrayList<>();
    if (state != null) {
      all.addAll(List.of(state.producerId, state.epoch, state.coordinatorEpoch, state.run));
      all.addAll(List.of(state.lastTimestampMs, state.idleSweeps));
      all.addAll(List.of(state.currentTxnFirstOffset, state.lastMarkerOffset));
      for (int age = 0; age < state.count; age++) {
        all.addAll(List.of(state.lastSequences[age], state.offsetDeltas[age]));
        all.addAll(List.of(state.lastOffsets[age], state.timestamps[age]));
      }
    }
    return all;
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000, 5_000, 10_000})
  void aProducerWithFiveBatchesTakesAtMost100Bytes(int producers) throws Exception {
    ProducerRows rows = filled(producers, -1);

    assertThat(heapBytes(rows) - heapBytes(filled(1, -1))).isLessThanOrEqualTo(100L * producers);
    assertThat(rows.bytes()).isEqualTo(100L * producers);
  }

  @Test
  void theBudgetCountsWhatTransactionsAdd() throws Exception {
    ProducerRows rows = filled(5_000, 7);

    assertThat(heapBytes(rows)).isGreaterThan(100L * 5_000).isLessThanOrEqualTo(rows.bytes());
    assertThat(rows.bytes()).isLessThan(135L * 5_000);
    rows.removeIf(_ -> true);
    assertThat(rows.bytes()).isZero();
  }

  private static ProducerRows filled(int producers, int coordinatorEpoch) {
    ProducerRows rows = new ProducerRows();
    long offset = 0;
    for (int sequence = 0; sequence < 7; sequence++) {
      for (int id = 0; id < producers; id++) {
        ProducerState state = rows.getOrEmpty(id, (short) 0);
        state.addBatch((short) 0, sequence, offset++, 0, 1_800_000_000_000L + offset);
        state.coordinatorEpoch = coordinatorEpoch;
        rows.put(state);
      }
    }
    return rows;
  }

  /// Counts all that an object reaches, with headers of 16 bytes and 8 bytes for every field.
  private static long heapBytes(@Nullable Object object) throws IllegalAccessException {
    if (object == null) {
      return 0;
    }
    long bytes = 16;
    if (object.getClass().isArray()) {
      return bytes + Array.getLength(object) * (object instanceof int[] ? 4L : 8L);
    }
    if (object instanceof List<?> list) {
      for (Object element : list) {
        bytes += 8 + heapBytes(element);
      }
      return bytes;
    }
    for (Field field : object.getClass().getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())) {
        field.setAccessible(true);
        bytes += 8 + (field.getType().isPrimitive() ? 0 : heapBytes(field.get(object)));
      }
    }
    return bytes;
  }
}
