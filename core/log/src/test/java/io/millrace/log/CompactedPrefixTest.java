package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOutcome;
import io.millrace.log.tier.CompactedPrefix;
import io.millrace.log.tier.CompactedPrefixScan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A tiered log that has replicated batches which another replica had compacted.
class CompactedPrefixTest {

  @TempDir Path temp;
  private LogFixture on;

  @BeforeEach
  void open() throws IOException {
    on =
        new LogFixture(temp)
            .with("cleanup.policy", "compact")
            .with("remote.storage.enable", true)
            .with("local.retention.bytes", 1);
  }

  @AfterEach
  void close() {
    on.close();
  }

  private void segment(MemoryRecords batch) throws IOException {
    on.log().roll();
    assertThat(on.log().appendAsFollower(batch.buffer(), 0, batch.sizeInBytes(), 0))
        .isInstanceOf(AppendOutcome.Appended.class);
  }

  private void records(long... offsets) throws IOException {
    for (long offset : offsets) {
      segment(
          MemoryRecords.withRecords(
              offset,
              Compression.NONE,
              0,
              new SimpleRecord(StagedWorld.START_MS, new byte[1], new byte[1])));
    }
  }

  private void abortMarker(long offset) throws IOException {
    segment(
        MemoryRecords.withEndTransactionMarker(
            offset,
            StagedWorld.START_MS,
            0,
            7,
            (short) 0,
            new EndTransactionMarker(ControlRecordType.ABORT, 0)));
  }

  private CompactedPrefix scan() throws IOException {
    CompactedPrefixScan scan = on.log().tierable().scan();
    Optional<CompactedPrefix> found = Optional.empty();
    while (found.isEmpty()) {
      found = scan.step();
    }
    on.log().tierable().onScanned(found.get());
    return found.get();
  }

  private long localStartAfterRetention(long copiedBelow) throws IOException {
    on.flush(true);
    on.log().tierable().onCopied(copiedBelow, 0);
    on.log().retention(StagedWorld.START_MS, on.log().logEndOffset()).apply();
    return on.log().localStartOffset();
  }

  @Test
  void nothingIsDeletedBeforeTheScan() throws IOException {
    records(0, 1, 2);
    assertThat(localStartAfterRetention(1)).isZero();
    assertThat(scan().endOffset()).isZero();
    assertThat(localStartAfterRetention(1)).isEqualTo(1);
  }

  @Test
  void thePrefixIsDeletedWholeOrNotAtAll() throws IOException {
    records(0, 1, 3, 4, 5);
    assertThat(scan()).isEqualTo(new CompactedPrefix(4, 5, 0));
    assertThat(localStartAfterRetention(3)).isZero();
    assertThat(localStartAfterRetention(4)).isEqualTo(4);
    assertThat(on.log().tierable().compactedPrefix()).isEqualTo(CompactedPrefix.NONE);
  }

  @Test
  void thePrefixIncludesTheMarkerOfRemovedAbortedRecords() throws IOException {
    records(0, 2, 3);
    abortMarker(4);
    records(5);
    abortMarker(6);
    assertThat(scan()).isEqualTo(new CompactedPrefix(5, 7, 0));
  }

  @Test
  void disablingTieringOrTruncatingRequiresANewScan() throws IOException {
    records(0, 1, 2);
    scan();
    on.log().truncateTo(2);
    assertThat(on.log().tierable().compactedPrefix()).isNull();
    scan();
    on.with("remote.storage.enable", false).log().tierable().onCopied(0, 0);
    assertThat(on.with("remote.storage.enable", true).log().tierable().compactedPrefix()).isNull();
  }
}
