package io.millrace.export.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Application;
import io.millrace.runtime.budget.Budget;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ClientInstancesTest {

  private static final Uuid ID = new Uuid(1, 2);

  private final List<String> evicted = new ArrayList<>();
  private final ClientInstances instances =
      new ClientInstances(
          new Budget("clients", Budget.BYTES, ClientInstances.INSTANCE_BYTES * 3 / 2),
          evicted::add);

  @Test
  void admitsAnotherClientOnlyAfterADisconnect() {
    assertThat(instances.admit("a", Application.UNKNOWN)).isTrue();
    assertThat(instances.admit("b", Application.UNKNOWN)).isFalse();
    assertThat(instances.admit("a", Application.UNKNOWN)).isTrue();

    instances.onClosed("a");

    assertThat(instances.admit("b", Application.UNKNOWN)).isTrue();
  }

  @Test
  void aNewInstanceReplacesThePreviousOneOfItsConnection() {
    instances.admit("a", Application.UNKNOWN);
    instances.afterRequest("a", ID);

    instances.beforeRequest("a", ID);
    assertThat(evicted).isEmpty();
    instances.beforeRequest("a", Uuid.ZERO_UUID);
    assertThat(evicted).containsExactly("a");
  }

  @Test
  void aRequestThatOutlivesItsConnectionLeavesNoInstance() {
    instances.afterRequest("closed", ID);

    assertThat(evicted).containsExactly("closed");
  }
}
