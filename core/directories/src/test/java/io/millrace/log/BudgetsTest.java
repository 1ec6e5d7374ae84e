package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.DeletionReason;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.budget.BudgetSettings;
import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.budget.ProducerBudget;
import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The free-space floor and the producer budget, with default timers.
class BudgetsTest {
  private static final TopicPartition T0 = new TopicPartition("t", 0);
  private static final int VOLUME_BYTES = 16 << 20;

  private HostedWorld on = new HostedWorld();

  @BeforeEach
  void start() {
    on.budgets = new BudgetSettings(BudgetSettings.AUTOMATIC, 100 * ProducerBudget.ENTRY_BYTES);

    on.disk().faults().capacity(VOLUME_BYTES);
    on.start();
    on.create(T0, HostedWorld.DATA);
  }

  private DirectorySpace space() {
    return on.directories().of(on.directory(HostedWorld.DATA)).space();
  }

  private boolean isImpaired() {
    return on.directory(HostedWorld.DATA).isImpaired();
  }

  @Test
  void handsOverBeforeTheFloorAndRecoversAfterATrim() {
    int acceptedWhileImpaired = 0;
    while (on.append(T0, 500) instanceof AppendOutcome.Appended) {
      on.runNanos(1_000_000);
      acceptedWhileImpaired += isImpaired() ? 1 : 0;
    }
    on.settle();
    assertThat(acceptedWhileImpaired).isGreaterThan(10);
    assertThat(space().isFull()).isTrue();
    assertThat(space().freeBytes()).isBetween(VOLUME_BYTES / 20L, VOLUME_BYTES / 16L);
    var offsets = new TopicPartition("__consumer_offsets", 0);
    on.create(offsets, HostedWorld.DATA);
    assertThat(on.append(offsets, 1)).isInstanceOf(AppendOutcome.Appended.class);

    on.run(() -> on.log(T0).incrementLogStartOffset(on.log(T0).logEndOffset() / 2));
    on.runFor(4);
    assertThat(on.append(T0, 1)).isInstanceOf(AppendOutcome.Appended.class);
    assertThat(isImpaired()).isTrue();
    on.runFor(11);
    assertThat(isImpaired()).isFalse();
  }

  @Test
  void deletesATrimmedActiveSegmentAfterAnotherProgramFilledTheVolume() {
    on.append(T0, 500);
    on.disk().faults().fill(HostedWorld.DATA);
    on.run(() -> on.log(T0).incrementLogStartOffset(500));
    on.runFor(4);
    assertThat(isImpaired()).isTrue();
    assertThat(on.directory(HostedWorld.MORE).isImpaired()).isFalse();
    assertThat(on.log(T0).size()).isZero();
  }

  @Test
  void forecastsSteadyGrowthAndIgnoresABurst() {
    on.append(T0, 5_000);
    for (int i = 0; i < 30; i++) {
      on.runFor(1);
      assertThat(space().secondsUntilFull()).isEqualTo(-1);
    }
    long before = on.log(T0).size();
    for (int i = 0; i < 30; i++) {
      on.append(T0, 500);
      on.runFor(1);
    }
    long expected =
        (space().freeBytes() - space().floorBytes()) * 30 / (on.log(T0).size() - before);
    assertThat(space().secondsUntilFull()).isBetween(expected * 3 / 4, expected * 5 / 4);
  }

  /// With an old timestamp, which must not make the producer appear idle.
  private AppendOutcome produce(long producerId, int sequence) {
    return produce(T0, producerId, sequence);
  }

  private AppendOutcome produce(TopicPartition partition, long producerId, int sequence) {
    ByteBuffer batch =
        MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                producerId,
                (short) 0,
                sequence,
                new SimpleRecord(StagedWorld.START_MS - 3_600_000, new byte[1]))
            .buffer();
    AppendOutcome[] outcome = new AppendOutcome[1];
    on.run(() ->
        outcome[0] =
            on.log(partition)
                .appendAsLeader(
                    batch,
                    0,
                    batch.limit(),
                    1,
                    AppendOrigin.CLIENT,
                    ApiKeys.PRODUCE.latestVersion()));
    return outcome[0];
  }

  /// Creates a partition, and returns the number of new producers that it admits.
  private int fillWithProducers(String topic, int index) {
    var partition = new TopicPartition(topic, index);
    on.create(partition, HostedWorld.DATA);
    int admitted = 0;
    while (admitted < 2_000 && produce(partition, admitted, 0) instanceof AppendOutcome.Appended) {
      admitted++;
    }
    return admitted;
  }

  private void restartWithBudget(int producers) {
    on = new HostedWorld();
    on.budgets =
        new BudgetSettings(BudgetSettings.AUTOMATIC, (long) producers * ProducerBudget.ENTRY_BYTES);
    on.start();
  }

  @Test
  void theLargestTopicIsLimitedFirstAndLeavesSpaceForOthers() {
    restartWithBudget(1_000);

    assertThat(fillWithProducers("offender", 0)).isEqualTo(750);
    assertThat(fillWithProducers("offender", 1)).as("only the guaranteed ones").isEqualTo(16);
    assertThat(fillWithProducers("second", 0)).isEqualTo(176);
    assertThat(fillWithProducers("third", 0)).as("a third of the guaranteed 250").isEqualTo(84);
  }

  @Test
  void aTopicBeyondTheWholeBudgetDoesNotBlockOthers() {
    restartWithBudget(1_000);
    on.create(T0, HostedWorld.DATA);
    // As on a follower, which refuses nothing.
    on.run(() -> on.log(T0).usage().setProducers(3_000, 3_000L * ProducerBudget.ENTRY_BYTES));

    assertThat(fillWithProducers("other", 0)).as("half of the guaranteed 250").isEqualTo(125);
  }

  @Test
  void severalFollowedTopicsBeyondTheBudgetLeaveOthersAShare() {
    restartWithBudget(2_400);
    for (String topic : new String[] {"first", "second"}) {
      var followed = new TopicPartition(topic, 0);
      on.create(followed, HostedWorld.DATA);
      // Each is within the limit of its own leader.
      on.run(
          () -> on.log(followed).usage().setProducers(1_500, 1_500L * ProducerBudget.ENTRY_BYTES));
    }

    assertThat(fillWithProducers("other", 0)).as("a third of the guaranteed 600").isEqualTo(200);
  }

  @Test
  void refusesNewProducersUntilIdleOnesExpireAndKeepsActiveOnes() {
    for (int id = 0; id < 75; id++) {
      assertThat(produce(id, 0)).isInstanceOf(AppendOutcome.Appended.class);
    }
    on.runFor(14 * 60);
    assertThat(produce(100, 0)).isInstanceOf(AppendOutcome.Refused.class);
    assertThat(produce(1, 1)).isInstanceOf(AppendOutcome.Appended.class);
    assertThat(produce(2, 0)).isInstanceOf(AppendOutcome.Duplicate.class);

    on.runFor(3 * 60);
    assertThat(on.directories().producerBudget().usedBytes())
        .isEqualTo(2L * ProducerBudget.ENTRY_BYTES);
    assertThat(produce(1, 1)).isInstanceOf(AppendOutcome.Duplicate.class);
    assertThat(produce(2, 0)).isInstanceOf(AppendOutcome.Duplicate.class);
    assertThat(produce(100, 0)).isInstanceOf(AppendOutcome.Appended.class);
    assertThat(produce(3, 0))
        .as("a retry after the expiry is stored again")
        .isInstanceOf(AppendOutcome.Appended.class);

    on.run(() -> on.directories().delete(T0, new DeletionReason.Reassigned()));
    assertThat(on.directories().producerBudget().usedBytes()).isZero();
  }
}
