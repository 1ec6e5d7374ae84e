package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOutcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A follower truncates a flushed epoch, fetches other records, and is killed before its next
/// flush. `leader-epoch-checkpoint` still names the epoch that is gone.
class StaleEpochsTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final int LEADER_EPOCH_AT = 12;

  private final HostedWorld on = new HostedWorld();

  private void fetch(long offset, int epoch) {
    ByteBuffer batch = Values.batch(offset, 1, 100, -1, -1);
    batch.putLong(0, offset).putInt(LEADER_EPOCH_AT, epoch);
    on.run(() ->
        assertThat(on.log(ORDERS).appendAsFollower(batch, 0, batch.limit(), 9))
            .isInstanceOf(AppendOutcome.Appended.class));
  }

  /// @param epoch of the new leader's records: the one before the lost epoch 3, or a later one
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4})
  void theBatchesDecide(int epoch) {
    on.start();
    on.create(ORDERS, HostedWorld.DATA);
    fetch(0, 1);
    fetch(1, 1);
    fetch(2, 3);
    on.runFor(120);
    on.run(() -> on.log(ORDERS).truncateTo(1));
    for (long offset = 1; offset < 4; offset++) {
      fetch(offset, epoch);
    }

    on.kill();
    on.start();

    assertThat(LongStream.range(0, 4).mapToObj(on.log(ORDERS).epochs()::epochForOffset))
        .isEqualTo(List.of(1, epoch, epoch, epoch));
  }
}
