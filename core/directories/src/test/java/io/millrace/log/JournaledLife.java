package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.DeletionReason;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.config.LogConfig;
import io.millrace.log.journal.Journal;
import io.millrace.log.journal.JournalSettings;
import io.millrace.log.shutdown.Integrity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;

/// Three logs that share a small journal, beside a model of what they have acknowledged. They are
/// appended to, truncated, rolled, retained, deleted and made again, until the node crashes.
final class JournaledLife {

  private static final long SYNC_NANOS = 400_000;

  final HostedWorld hosted;
  private final Random random;
  private final List<Model> models = List.of(new Model(0), new Model(1), new Model(2));
  private long nextValue;

  private static final class Model {
    final TopicPartition partition;

    /// By offset. No value is appended twice.
    final List<Long> values = new ArrayList<>();

    long acknowledged;

    /// Whether retention has run.
    boolean retained;

    Model(int index) {
      partition = new TopicPartition("orders", index);
    }

    void cut(long end) {
      values.subList((int) end, values.size()).clear();
    }
  }

  JournaledLife(long seed) {
    random = new Random(seed);
    hosted = new HostedWorld(seed);
    hosted.journal = new JournalSettings(Journal.MIN_BYTES);
    hosted.config = LogConfig.DEFAULTS.with("retention.bytes", 0);
    hosted.onDurable = (partition, end) -> models.get(partition.partition()).acknowledged = end;
    hosted.disk().faults().syncsVolumeFrom(models.size());
    hosted.start();
  }

  void work(int steps) {
    for (int i = 0; i < steps; i++) {
      Model model = models.get(random.nextInt(models.size()));
      if (hosted.directories().log(model.partition) == null) {
        hosted.create(model.partition, HostedWorld.DATA);
      }
      hosted.run(() -> act(model, hosted.log(model.partition)));
      hosted.runNanos(random.nextLong(4 * SYNC_NANOS));
    }
  }

  private void act(Model model, PartitionLog log) throws IOException {
    switch (random.nextInt(40)) {
      case 0, 1, 2 -> truncate(model, log);
      case 3 -> log.roll();
      case 4 -> {
        model.retained = true;
        log.retention(StagedWorld.START_MS, log.durableEnd()).apply();
      }
      case 5 -> {
        model.acknowledged = 0;
        hosted.directories().delete(model.partition, new DeletionReason.Reassigned());
        model.cut(0);
        model.retained = false;
      }
      case 6 -> append(model, log, 6_000);
      case 7 -> appendToAll();
      default -> append(model, log, random.nextInt(900));
    }
  }

  /// Logs that wait for a flush at the same time share a sync of the volume.
  private void appendToAll() throws IOException {
    for (Model model : models) {
      if (hosted.directories().log(model.partition) != null) {
        hosted.log(model.partition).roll();
        append(model, hosted.log(model.partition), 100);
      }
    }
  }

  private void append(Model model, PartitionLog log, int bytes) {
    model.values.add(nextValue);
    ByteBuffer batch = Values.batch(nextValue++, 1, bytes, -1, -1);
    assertThat(
            log.appendAsLeader(
                batch, 0, batch.limit(), 1, AppendOrigin.CLIENT, ApiKeys.PRODUCE.latestVersion()))
        .isInstanceOf(AppendOutcome.Appended.class);
    hosted.directories().requestFlush(model.partition);
  }

  /// Into what is durable, as a follower does.
  private void truncate(Model model, PartitionLog log) throws IOException {
    long end = Math.max(log.logStartOffset(), log.durableEnd() - random.nextInt(4));
    model.acknowledged = Math.min(model.acknowledged, end);
    model.cut(log.truncateTo(end));
  }

  /// After a start each log has all that it acknowledged (J1), and nothing that was taken out (J3).
  void verify(String when) {
    assertThat(hosted.offline).as(when).isEmpty();
    for (Model model : models) {
      long end = 0;
      if (hosted.directories().log(model.partition) != null) {
        PartitionLog log = hosted.log(model.partition);
        end = log.logEndOffset();
        assertThat(log.integrity()).as(when).isEqualTo(Integrity.WHOLE);
        assertThat(model.retained || log.logStartOffset() == 0).as(when).isTrue();
        assertThat(end).as(when).isLessThanOrEqualTo(model.values.size());
        assertThat(hosted.values(model.partition))
            .as(when)
            .isEqualTo(model.values.subList((int) log.logStartOffset(), (int) end));
      }
      assertThat(end)
          .as("%s: %s", when, model.partition)
          .isGreaterThanOrEqualTo(model.acknowledged);
      model.cut(end);
    }
  }
}
