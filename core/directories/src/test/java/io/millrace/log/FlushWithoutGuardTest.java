package io.millrace.log;

import static io.millrace.log.HostedWorld.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.format.LogFiles;
import io.millrace.virtual.DiskFaults.Operation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FlushWithoutGuardTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private final HostedWorld hosted = new HostedWorld();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void flushesAndAStopWriteIndexesAndSnapshotsWithoutTheGuard(boolean syncsVolume) {
    if (syncsVolume) {
      hosted.disk().faults().syncsVolumeFrom(3);
    }
    hosted.start();
    hosted.create(ORDERS, DATA);
    List<Path> guarded = new ArrayList<>();
    List<String> written = new ArrayList<>();
    hosted
        .disk()
        .witness((kind, path, _) -> {
          if (kind != Operation.READ && hosted.guarded) {
            guarded.add(path);
          } else if (kind == Operation.WRITE) {
            written.add(path.getFileName().toString());
          }
        });

    for (int batch = 0; batch < 10; batch++) {
      hosted.append(ORDERS, 5_000);
    }
    hosted.runFor(61);
    assertThat(written)
        .contains(
            LogFiles.name(0, LogFiles.OFFSET_INDEX), LogFiles.name(50_000, LogFiles.SNAPSHOT));
    hosted.append(ORDERS, 1);
    hosted.stop();

    assertThat(written).contains(LogFiles.name(50_001, LogFiles.SNAPSHOT));
    assertThat(guarded).isEmpty();
  }

  @Test
  void retentionWritesTheSnapshotOfItsRollWithoutTheGuard() {
    hosted.config = hosted.config.with("retention.ms", 1);
    hosted.start();
    hosted.create(ORDERS, DATA);
    hosted.append(ORDERS, 10);
    Path folder = hosted.log(ORDERS).dir();
    Path snapshot = LogFiles.file(folder, 10, LogFiles.SNAPSHOT);
    List<String> writes = new ArrayList<>();
    hosted
        .disk()
        .witness((kind, path, _) -> {
          if (kind == Operation.WRITE && path.equals(snapshot)) {
            writes.add(
                "guarded: %s, start: %d"
                    .formatted(hosted.guarded, hosted.log(ORDERS).logStartOffset()));
          }
        });

    hosted.runFor(31);

    assertThat(hosted.log(ORDERS).firstSegmentOffset()).isEqualTo(10);
    assertThat(writes).containsOnly("guarded: false, start: 0");
  }

  @Test
  void manyExpiredLogsBecomeIdleAfterASyncOfTheirVolume() {
    hosted.disk().faults().syncsVolumeFrom(3);
    hosted.config = hosted.config.with("retention.ms", 1);
    hosted.start();
    List<TopicPartition> partitions = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      partitions.add(new TopicPartition("orders", i));
      hosted.create(partitions.getLast(), DATA);
      hosted.append(partitions.getLast(), 1);
    }

    hosted.runFor(40);

    assertThat(partitions)
        .map(hosted::log)
        .allMatch(log -> log.firstSegmentOffset() == 1, "expired")
        .noneMatch(log -> log.flusher().fullFlushDue());
  }

  @Test
  void aFlushSyncsOnlyTheFilesThatHaveChanged() {
    hosted.start();
    hosted.create(ORDERS, DATA);
    hosted.append(ORDERS, 1);
    hosted.runFor(61);
    List<Path> synced = hosted.watchSyncs();

    hosted.append(ORDERS, 1);
    // One of six rounds is a full flush.
    hosted.runFor(6 * 61);

    Path folder = hosted.log(ORDERS).dir();
    assertThat(synced)
        .filteredOn(path -> path.startsWith(folder))
        .containsOnly(LogFiles.file(folder, 0, LogFiles.LOG));
    assertThat(hosted.log(ORDERS).checkpointOffset()).isEqualTo(2);
  }
}
