package io.millrace.metadata.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterControllerRecord;
import org.apache.kafka.image.ClusterDelta;
import org.apache.kafka.image.ClusterImage;
import org.junit.jupiter.api.Test;

class ClusterStopTest {

  private static final List<Integer> BROKERS = List.of(1, 2, 3);
  private static final int LEADS_NOTHING = 3;

  private static boolean isWhole(List<Integer> controllers, List<Integer> stopping) {
    ClusterDelta delta = new ClusterDelta(ClusterImage.EMPTY);
    controllers.forEach(id -> delta.replay(new RegisterControllerRecord().setControllerId(id)));
    for (int id : BROKERS) {
      delta.replay(
          new RegisterBrokerRecord()
              .setBrokerId(id)
              .setInControlledShutdown(id != LEADS_NOTHING && stopping.contains(id))
              .setFenced(id == LEADS_NOTHING && stopping.contains(id)));
    }
    return ClusterStop.hasReachedTheOthers(delta.apply(), 1);
  }

  @Test
  void noSuccessorIsAwaitedWhereAllNodesStop() {
    assertThat(isWhole(BROKERS, BROKERS)).isTrue();
    assertThat(isWhole(BROKERS, List.of(2, 3))).isTrue();
  }

  @Test
  void aNodeThatStaysMayLead() {
    assertThat(isWhole(BROKERS, List.of(1, 2))).isFalse();
  }

  @Test
  void aControllerWithoutABrokerMayLead() {
    assertThat(isWhole(List.of(1, 2, 100), BROKERS)).isFalse();
  }

  @Test
  void controllersThatAreNotRegisteredMayLead() {
    assertThat(isWhole(List.of(), BROKERS)).isFalse();
    assertThat(isWhole(List.of(1), BROKERS)).isFalse();
  }
}
