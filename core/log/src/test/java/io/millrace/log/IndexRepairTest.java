package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.segment.StoredIndexes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Indexes are made anew while others use the log.
class IndexRepairTest extends DamagedLog {

  /// A segment that takes no more appends, with an index that has rotted.
  private ScrubView rotten() throws IOException {
    PartitionLog log = reopen();
    log.roll();
    on.append(batch().by(4, 0, 20).of(2));
    Files.write(file(".index"), flipped(Files.readAllBytes(file(".index")), 10));
    ScrubView view = Objects.requireNonNull(log.repairs().scrubView(0));
    StoredIndexes stored = Objects.requireNonNull(log.repairs().storedIndexes(view));
    assertThat(stored.areSound()).isFalse();
    stored.close();
    return view;
  }

  @Test
  void appendsGoOnMeanwhile() throws IOException {
    ScrubView view = rotten();
    IndexRepair repair = Objects.requireNonNull(on.log().repairs().beginIndexRepair(view));
    on.append(batch().by(4, 0, 22).of(2));
    repair.build(view.file());
    on.append(batch().by(4, 0, 24).of(2));

    assertThat(repair.finish()).isTrue();

    view.file().release();
    assertThat(on.readAll(0).subList(0, 20)).isEqualTo(before);
    assertThat(on.log().searchTimestamp(StagedWorld.START_MS + 5).offset()).isEqualTo(10);
    StoredIndexes stored = Objects.requireNonNull(on.log().repairs().storedIndexes(view));
    assertThat(stored.areSound()).isTrue();
    assertThat(stored.offsets().entries()).isGreaterThan(3);
    stored.close();
    assertThat(on.dir.resolve("indexing")).doesNotExist();
  }

  @Test
  void whatWasCutMeanwhileIsNotIndexed() throws IOException {
    ScrubView view = rotten();
    IndexRepair repair = Objects.requireNonNull(on.log().repairs().beginIndexRepair(view));
    repair.build(view.file());
    on.log().truncateTo(10);

    assertThat(repair.finish()).isFalse();

    view.file().release();
    assertThat(on.readAll(0)).isEqualTo(before.subList(0, 10));
    assertThat(on.dir.resolve("indexing")).doesNotExist();
  }
}
