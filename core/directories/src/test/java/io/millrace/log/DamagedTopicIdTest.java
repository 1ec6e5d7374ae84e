package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.LogDirectories;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.PartitionMetadata;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.journal.JournalSettings;
import io.millrace.runtime.DiskFile;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A start finds `partition.metadata` damaged, and has to tell whose log lies beside it.
class DamagedTopicIdTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final Path FOLDER = HostedWorld.DATA.resolve("orders-0");
  private static final Path FILE = FOLDER.resolve(LogFiles.PARTITION_METADATA);
  private static final Uuid CREATED_AGAIN = Uuid.fromString("2MjJOkelTuyO810Ho4RF7A");
  private static final int BYTES = 43;

  private HostedWorld hosted = new HostedWorld();

  @BeforeEach
  void write() {
    hosted = new HostedWorld();
    // With a journal, a new log has its first flush at once.
    hosted.journal = new JournalSettings(0);
    hosted.start();
    hosted.create(ORDERS, HostedWorld.DATA);
    hosted.append(ORDERS, 5);
    hosted.runFor(20);
  }

  private void restartWith(Uuid current) {
    hosted.kill();
    startWith(current);
  }

  private void startWith(Uuid current) {
    hosted.verdict =
        new LogDirectories.Verdict() {
          @Override
          public boolean belongsHere(TopicPartition partition, Uuid id, LogDirectory directory) {
            return id.equals(Uuid.ZERO_UUID) || id.equals(current);
          }

          @Override
          public Uuid idOf(String topic) {
            return current;
          }
        };
    hosted.start();
  }

  private void flipIn(int position) {
    hosted.run(() -> hosted.disk().flipBit(FILE, 8L * position + position % 8));
  }

  private void assertKeptAndMended() {
    hosted.verify(ORDERS, 5);
    hosted.run(() ->
        assertThat(PartitionMetadata.read(hosted.disk(), FOLDER)).isEqualTo(HostedWorld.TOPIC_ID));
  }

  @Test
  void theTopicsOwnLogStaysAndGetsItsIdBack() {
    for (int position = 0; position < BYTES; position++) {
      flipIn(position);

      restartWith(HostedWorld.TOPIC_ID);

      assertKeptAndMended();
      write();
    }
  }

  @Test
  void aTopicThatWasCreatedAgainDoesNotInheritTheRecordsOfTheDeletedOne() {
    for (int position = 0; position < BYTES; position++) {
      flipIn(position);

      restartWith(CREATED_AGAIN);

      assertThat(hosted.directories().log(ORDERS)).as("damage at %s", position).isNull();
      write();
    }
  }

  @Test
  void aLogThatBeginsAnewKeepsItsIdThroughAPowerFailure() {
    TopicPartition fresh = new TopicPartition("orders", 1);
    hosted.create(fresh, HostedWorld.DATA);
    List<Path> synced = hosted.watchSyncs();

    hosted.run(() -> hosted.log(fresh).truncateFullyAndStartAt(204));

    assertThat(synced).contains(hosted.log(fresh).dir().resolve(LogFiles.PARTITION_METADATA));
  }

  /// The device has written the records by itself, but not the topic id.
  private void loseTheIdAndThePower() {
    hosted.run(() -> {
      DiskFile segment = hosted.disk().open(LogFiles.file(FOLDER, 0, LogFiles.LOG));
      segment.sync();
      segment.release();
      hosted.disk().delete(FILE);
      hosted.disk().syncDirectory(FOLDER);
      hosted.disk().syncDirectory(HostedWorld.DATA);
    });
    hosted.powerOff();
  }

  @Test
  void recordsThatOutliveTheirIdBeforeTheFirstFlushAreSetAside() {
    loseTheIdAndThePower();

    startWith(CREATED_AGAIN);

    assertThat(hosted.directories().log(ORDERS)).isNull();
    hosted.run(() ->
        assertThat(hosted.disk().list(HostedWorld.DATA)).anyMatch(name -> name.endsWith("-stray")));
  }

  @Test
  void aFlushedLogWithoutItsIdStaysAfterAPowerFailure() {
    hosted.stop();
    hosted.kill();
    hosted.start();
    loseTheIdAndThePower();

    startWith(HostedWorld.TOPIC_ID);

    assertKeptAndMended();
  }

  @Test
  void withoutTheFileTheNameDecidesOnce() {
    hosted.run(() -> hosted.disk().delete(FILE));

    restartWith(HostedWorld.TOPIC_ID);
    assertKeptAndMended();

    restartWith(CREATED_AGAIN);
    assertThat(hosted.directories().log(ORDERS)).isNull();
  }
}
