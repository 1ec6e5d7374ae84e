package io.millrace.simulation.replica;

import static io.millrace.simulation.program.Step.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// The invariants that see leaders after every event.
class LeadersTest {

  private static final TopicIdPartition PARTITION =
      new TopicIdPartition(new Uuid(1, 2), 0, "orders");
  private static final Reign FIRST = new Reign(PARTITION, 1);
  private static final Reign SECOND = new Reign(PARTITION, 2);

  @Test
  void anEpochHasOneLeader() {
    OneLeaderAnEpoch invariant = new OneLeaderAnEpoch();
    invariant.leads(1, FIRST);
    invariant.leads(1, FIRST);
    invariant.leads(2, SECOND);
    assertThat(invariant.reigns()).isEqualTo(2);
    assertThatThrownBy(() -> invariant.leads(2, FIRST))
        .hasMessage("OneLeaderAnEpoch: brokers 1 and 2 both led orders-0 in epoch 1");
  }

  @Test
  void aHighWatermarkNeverGoesBackWhileItsLeaderLives() {
    HighWatermarkStays invariant = new HighWatermarkStays();
    invariant.at(FIRST, "n1#1", 7, 9);
    invariant.at(FIRST, "n1#1", 9, 9);
    assertThatThrownBy(() -> invariant.at(FIRST, "n1#1", 8, 9))
        .hasMessage("HighWatermarkStays: n1#1: orders-0 in epoch 1 went back from 9 to 8");
    invariant.at(FIRST, "n1#2", 8, 9);
    assertThatThrownBy(() -> invariant.at(FIRST, "n1#2", 7, 9)).hasMessageContaining("8 to 7");
    invariant.at(SECOND, "n1#2", 3, 9);
  }

  @Test
  void aHighWatermarkIsNotAboveTheLogsEnd() {
    assertThatThrownBy(() -> new HighWatermarkStays().at(FIRST, "n1#1", 10, 9))
        .hasMessageStartingWith("HighWatermarkStays");
  }

  @Test
  void anUncleanElectionExcusesOneLeader() {
    LeaderCompleteness invariant = new LeaderCompleteness(_ -> false, (_, leaders) -> leaders <= 1);
    invariant.at(FIRST, "n1#1", 7, 12);
    invariant.at(SECOND, "n2#1", 5, 5);
    invariant.at(FIRST, "n1#1", 8, 12);
    invariant.at(new Reign(PARTITION, 3), "n3#1", 5, 5);

    assertThatThrownBy(() -> invariant.at(new Reign(PARTITION, 4), "n1#2", 4, 4))
        .hasMessageContaining("5 was committed in epoch 2");
  }

  @Test
  void aTruncationByALinkExcusesOnlyTheLeadersThatFollowIt() {
    var truncating = new AtomicBoolean(true);
    var invariant = new LeaderCompleteness(_ -> truncating.get(), (_, leaders) -> leaders <= 1);
    invariant.at(FIRST, "n1#1", 7, 12);
    invariant.at(SECOND, "n1#1", 5, 5);
    truncating.set(false);
    invariant.at(new Reign(PARTITION, 3), "n2#1", 4, 4);

    assertThatThrownBy(() -> invariant.at(new Reign(PARTITION, 4), "n3#1", 3, 3))
        .hasMessageContaining("4 was committed in epoch 3");
  }

  @Test
  void whoComesToLeadHasWhatWasCommitted() {
    LeaderCompleteness invariant = new LeaderCompleteness(_ -> false, (_, _) -> false);
    invariant.at(FIRST, "n1#1", 7, 12);
    invariant.at(SECOND, "n2#1", 5, 7);
    invariant.at(SECOND, "n2#1", 9, 9);
    invariant.at(FIRST, "n1#1", 7, 7);
    assertThatThrownBy(() -> invariant.at(new Reign(PARTITION, 3), "n3#1", 5, 8))
        .hasMessage(
            "LeaderCompleteness: n3#1: the log of orders-0 in epoch 3 ends at 8, but 9 was"
                + " committed in epoch 2");
  }
}
