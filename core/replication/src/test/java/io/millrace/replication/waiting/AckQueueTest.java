package io.millrace.replication.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class AckQueueTest {

  private final AckQueue queue = new AckQueue();
  private final AckList completed = new AckList();
  private final List<String> outcomes = new ArrayList<>();

  @Test
  void completesInTheOrderOfOffsetsAlsoForDuplicates() {
    for (long offset : new long[] {5, 9, 2, 7, 10}) {
      add(offset, true);
    }
    assertThat(reach(7, 0)).containsExactly("2 NONE", "5 NONE", "7 NONE");
    assertThat(reach(10, 0)).containsExactly("9 NONE", "10 NONE");
    assertThat(queue.size()).isZero();
  }

  @Test
  void acksOneWaitsOnlyForTheLeadersDisk() {
    add(1, true);
    add(2, false);
    assertThat(reach(0, 2)).containsExactly("2 NONE");

    queue.takeAll(Errors.NOT_LEADER_OR_FOLLOWER, completed);
    assertThat(reach(9, 9)).containsExactly("1 NOT_LEADER_OR_FOLLOWER");
  }

  @Test
  void aRemovedAcknowledgementNeverCompletes() {
    PendingAck first = add(1, true);
    PendingAck kept = add(2, true);
    PendingAck last = add(3, true);
    assertThat(queue.remove(first)).isTrue();
    assertThat(queue.remove(last)).isTrue();
    add(4, true);

    assertThat(reach(4, 0)).containsExactly("2 NONE", "4 NONE");
    assertThat(queue.remove(kept)).isFalse();
  }

  private PendingAck add(long offset, boolean all) {
    PendingAck ack = PendingAck.of(error -> outcomes.add(offset + " " + error));
    queue.add(ack, offset, all);
    return ack;
  }

  private List<String> reach(long highWatermark, long synced) {
    outcomes.clear();
    queue.takeReached(highWatermark, synced, completed);
    completed.complete();
    return outcomes;
  }
}
