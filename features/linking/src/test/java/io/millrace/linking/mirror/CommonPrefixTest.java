package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A log has one letter per record, and a dot for each compacted offset.
class CommonPrefixTest {

  @ParameterizedTest
  @CsvSource({
    "abcdef, .....f, 6",
    "ab...., abcdef, 6",
    "abcdef, abc...z, 3",
    "abcdefgh, ..c.....z, 3",
    "ab..e., ab.d.f, 4",
    ".bcd, a...z, 1"
  })
  void itEndsAtTheFirstRecordAfterTheLastSharedOne(String own, String source, long end) {
    assertThat(endOf(own, source)).isEqualTo(end);
  }

  @Test
  void aDifferenceBelowCompactedOffsetsIsAConflict() {
    assertThatThrownBy(() -> endOf("abcde", "ax...z"))
        .hasMessageContaining(LastBatchCheck.CONFLICT);
  }

  private static long endOf(String own, String source) {
    return new CommonPrefix(log(own), log(source), 0).endBelow(own.length()).join();
  }

  private static LongFunction<CompletableFuture<Records>> log(String letters) {
    return from -> {
      for (long offset = from; offset < letters.length(); offset++) {
        byte[] value = {(byte) letters.charAt((int) offset)};
        if (value[0] != '.') {
          return completedFuture(
              MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(value)));
        }
      }
      return completedFuture(MemoryRecords.EMPTY);
    };
  }
}
