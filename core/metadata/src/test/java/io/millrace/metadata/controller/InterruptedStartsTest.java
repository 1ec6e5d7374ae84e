package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.metadata.BrokerRegistration;
import org.junit.jupiter.api.Test;

class InterruptedStartsTest {
  private final InterruptedStarts starts = new InterruptedStarts();
  private long epoch = 10;
  private int controllerEpoch = 1;

  /// Registers a new process under the next epoch.
  private boolean registersClean(long storedEpoch) {
    var former =
        new BrokerRegistration.Builder()
            .setId(1)
            .setEpoch(epoch)
            .setIncarnationId(new Uuid(1, epoch))
            .setFenced(true)
            .build();
    var request =
        new BrokerRegistrationRequestData()
            .setBrokerId(1)
            .setIncarnationId(new Uuid(1, ++epoch))
            .setPreviousBrokerEpoch(storedEpoch);
    starts.onRegistration(request, former, controllerEpoch);
    return request.previousBrokerEpoch() == former.epoch();
  }

  @Test
  void repeatedKillsBeforeTheEpochIsStoredStayClean() {
    for (int i = 0; i < 3; i++) {
      assertThat(registersClean(10)).isTrue();
    }
  }

  @Test
  void anOldEpochIsUncleanOnceTheBrokerHasServed() {
    registersClean(10);
    starts.onUnfenceRequest(1);
    assertThat(registersClean(10)).isFalse();
  }

  @Test
  void anotherControllerMayHaveUnfencedTheBroker() {
    registersClean(10);
    controllerEpoch += 2;
    assertThat(registersClean(10)).isFalse();
  }

  @Test
  void anUncleanStartIsNotForgotten() {
    registersClean(10);
    assertThat(registersClean(-1)).isFalse();
    assertThat(registersClean(10)).isFalse();
    assertThat(registersClean(10)).isFalse();
  }
}
