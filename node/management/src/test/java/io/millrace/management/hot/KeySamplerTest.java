package io.millrace.management.hot;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeySamplerTest {

  private final KeyCount count = new KeyCount();

  private static ByteBuffer batch(Compression compression, SimpleRecord... records) {
    return MemoryRecords.withRecords(compression, records).buffer();
  }

  private static SimpleRecord record(@Nullable String key, int valueBytes) {
    return new SimpleRecord(
        0L, key == null ? null : key.getBytes(StandardCharsets.UTF_8), new byte[valueBytes]);
  }

  private List<String> busiest() {
    return count.busiest().stream().map(key -> key.key().text()).toList();
  }

  @Test
  void aBatchStandsForAllRecordsUpToTheNextMark() {
    KeySampler.count(
        batch(Compression.NONE, record("DFW", 300), record("LAS", 100), record("DFW", 300)),
        300,
        count);

    assertThat(busiest()).containsExactly("DFW", "LAS");
    assertThat(count.bytes()).as("100 times what the batch has").isBetween(70_000L, 75_000L);
    assertThat((double) count.busiest().getFirst().bytes() / count.bytes()).isBetween(0.83, 0.87);
  }

  @Test
  void ofACompressedBatchOnlyTheFirstRecordsAreUnpacked() {
    List<SimpleRecord> records = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      records.add(record(i < 500 ? "early" : "late", 1_000));
    }

    KeySampler.count(
        batch(Compression.gzip().build(), records.toArray(SimpleRecord[]::new)), 1_000, count);

    assertThat(busiest()).containsExactly("early");
    assertThat(count.bytes()).isBetween(1_000_000L, 1_020_000L);
  }

  @Test
  void aRecordLargerThanWhatIsUnpackedHasAKey() {
    KeySampler.count(batch(Compression.NONE, record("video", 500_000)), 1, count);

    assertThat(busiest()).containsExactly("video");
    assertThat(count.bytes()).isGreaterThan(500_000);
  }

  @Test
  void recordsWithoutAKeyOrWithAVeryLongOneCountForThePartitionAlone() {
    KeySampler.count(
        batch(Compression.NONE, record(null, 100), record("k".repeat(2_000), 100)), 2, count);

    assertThat(count.busiest()).isEmpty();
    assertThat(count.bytes()).isPositive();
  }

  @Test
  void aBatchThatIsCutShortCountsAsFarAsItGoes() {
    ByteBuffer whole = batch(Compression.NONE, record("first", 1_000), record("second", 1_000));

    KeySampler.count(whole.slice(0, 1_500), 2, count);

    assertThat(busiest()).contains("first").doesNotContain("third");
  }

  @Test
  void readingEveryRecordLeavesNoError() {
    KeySampler.count(batch(Compression.NONE, record("a", 10), record("b", 10)), 2, count);

    assertThat(count.errorBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 50})
  void theMarginCoversTheTrueShareAlsoWhenKeysComeInRuns(int runLength) {
    var random = new Random(runLength);
    int covered = 0;
    for (int trial = 0; trial < 100; trial++) {
      var sample = new KeyCount();
      for (int batch = 0; batch < 30; batch++) {
        var records = new SimpleRecord[50];
        for (int i = 0; i < records.length; i += runLength) {
          Arrays.fill(records, i, i + runLength, record(random.nextDouble() < 0.3 ? "a" : "b", 10));
        }
        KeySampler.count(batch(Compression.NONE, records), 5_000, sample);
      }
      long estimate =
          sample.busiest().stream()
              .filter(key -> key.key().text().equals("a"))
              .mapToLong(KeyTraffic::bytes)
              .sum();
      covered += Math.abs(estimate - 0.3 * sample.bytes()) <= sample.errorBytes() ? 1 : 0;
      assertThat(sample.errorBytes()).isLessThan(sample.bytes() / 4);
    }
    assertThat(covered).isGreaterThanOrEqualTo(90);
  }
}
